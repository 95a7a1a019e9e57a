package io.dsfm.export.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.export.EventFormat;
import io.dsfm.export.ExportException;
import io.dsfm.export.JsonEvent;
import io.dsfm.export.SinkException;
import io.dsfm.export.VersionCheck;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.cli.connect.GroupFormats;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts events to the type names and fields that {@code dsfm tail} shows. A service's event is decoded with the
 * group's schema of the version that emitted it. A low-level state machine, or a group of older nodes, needs the jar.
 * Until {@link #require} is called, and for events without fields, the JSON holds the bytes in base64.
 *
 * <p>Threading: thread-safe, because a call that a sink has abandoned may still be running.
 */
final class ApplicationEvents implements EventFormat, VersionCheck, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ApplicationEvents.class);

    private static final String UNKNOWN_FIELDS = "\"@unknown\":";

    private final ObjectMapper mapper = new ObjectMapper();
    private final Builds builds;
    private final Group group;
    private final Map<TextFormat, Map<Integer, String>> names = new WeakHashMap<>();

    /** From the jars: the active version's format, followed for a service by those of its other versions. */
    private List<TextFormat> ofJars = List.of(TextFormat.HEXADECIMAL);

    /** Null while the jars' formats are used. */
    private @Nullable GroupFormats ofGroup;

    /** Whether the group has yet to say if it has the active version's schema. */
    private boolean isUndecided;

    private boolean isService;
    private boolean hasWarned;
    private String application = "";
    private int version;

    /** Reads the application's jars as they are now. */
    interface Builds {
        List<StateMachineProvider> load(String application) throws IOException;
    }

    /** Opens the group's formats; null to use only the jars. */
    interface Group {

        @Nullable
        GroupFormats open(String application, Supplier<List<StateMachineProvider>> jars) throws ConfigException;
    }

    private record Converted(String type, String json) {}

    ApplicationEvents(Builds builds, Group group) {
        this.group = group;
        this.builds = builds;
    }

    @Override
    public synchronized void require(String name, int active) throws ExportException {
        application = name;
        version = active;
        close();
        try {
            ofGroup = group.open(name, this::optionalJars);
            decide();
        } catch (ConfigException e) {
            throw new ExportException(ExportException.Reason.INVALID, String.valueOf(e.getMessage()), e);
        } catch (CommandException e) {
            LOG.debug("cannot get the schema yet", e); // the first event tries again
        }
    }

    private void decide() throws CommandException, ExportException {
        isUndecided = true;
        isService = ofGroup != null && ofGroup.active().isPresent();
        if (!isService) {
            close();
            loadJars(application, version);
        }
        isUndecided = false;
        LOG.info(
                "loaded the application's events: application={}, activeVersion={}, from={}",
                application,
                version,
                ofGroup == null ? "jar" : "group");
    }

    private List<StateMachineProvider> optionalJars() {
        try {
            return builds.load(application).stream()
                    .filter(build -> build.application().equals(application))
                    .toList();
        } catch (IOException | ServiceConfigurationError | LinkageError e) {
            return List.of();
        }
    }

    private void loadJars(String name, int active) throws ExportException {
        List<StateMachineProvider> found;
        try {
            found = builds.load(name).stream()
                    .filter(build -> build.application().equals(name))
                    .sorted(Comparator.comparing(StateMachineProvider::specificationVersion, Comparator.reverseOrder()))
                    .toList();
        } catch (IOException | ServiceConfigurationError | LinkageError e) {
            throw new ExportException(ExportException.Reason.INVALID, "the application cannot be loaded: " + e, e);
        }
        if (found.isEmpty() || found.get(0).specificationVersion() < active) {
            throw new ExportException(
                    ExportException.Reason.INVALID,
                    "the group runs version " + active + " of application '" + name + "', but the exporter has "
                            + (found.isEmpty()
                                    ? "no jar for it"
                                    : "version " + found.get(0).specificationVersion())
                            + "; put the current jar in DSFM_CLASSPATH and start again, or export raw bytes with --base64");
        }
        isService = found.get(0).schema().length > 0;
        ofJars = found.stream()
                .sorted(Comparator.comparing(build -> isService && build.specificationVersion() != active))
                .limit(isService ? found.size() : 1)
                .map(StateMachineProvider::textFormat)
                .toList();
    }

    @Override
    public synchronized List<JsonEvent> events(StreamResult result) throws SinkException {
        if (result.events().isEmpty()) {
            return List.of();
        }
        try {
            if (isUndecided) {
                decide();
            }
            try {
                return convert(result);
            } catch (LinkageError e) {
                // A build has overwritten the jar before all of its classes were needed.
                require(application, version);
                return convert(result);
            }
        } catch (CommandException e) {
            throw new SinkException(
                    SinkException.Kind.TRANSIENT, "cannot get the events' schema from the group: " + e.getMessage(), e);
        } catch (ExportException e) {
            throw new SinkException(SinkException.Kind.PERMANENT, String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    public synchronized void close() {
        if (ofGroup != null) {
            ofGroup.close();
            ofGroup = null;
        }
    }

    private List<JsonEvent> convert(StreamResult result) throws SinkException, CommandException {
        List<TextFormat> formats = ofGroup == null ? ofJars : ofGroup.at(result.index());
        List<JsonEvent> events = new ArrayList<>(result.events().size());
        Instant time = Instant.ofEpochSecond(0, result.timestampNanos());
        for (StreamResult.Event event : result.events()) {
            try {
                Converted converted = convert(event, formats, result.sequence());
                events.add(new JsonEvent(result.sequence(), events.size(), time, converted.type(), converted.json()));
            } catch (JsonProcessingException | RuntimeException e) {
                throw new SinkException(
                        SinkException.Kind.PERMANENT,
                        "the application's text format failed: sequence=" + result.sequence() + ", " + e
                                + "; fix it, or export raw bytes with --base64",
                        e);
            }
        }
        return events;
    }

    private Converted convert(StreamResult.Event event, List<TextFormat> formats, long sequence)
            throws JsonProcessingException {
        Converted partial = null;
        for (TextFormat format : formats) {
            Converted converted = convert(event, format);
            if (converted != null && !(isService && converted.json().contains(UNKNOWN_FIELDS))) {
                return converted;
            }
            partial = partial == null ? converted : partial;
        }
        // Stopping would let any client halt the export, with a request whose extra field ends up in an event.
        if (isService && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "an event has a type or fields that its schema does not declare, so their bytes are exported; this is logged once: sequence={}",
                    sequence);
        }
        if (partial != null) {
            return partial;
        }
        String type = isService ? words(event, formats.get(0))[0] : name(event, formats.get(0));
        return new Converted(type, "{\"base64\":\"" + Base64.getEncoder().encodeToString(event.payload()) + "\"}");
    }

    /** Returns null if the format has no fields for the event. */
    private @Nullable Converted convert(StreamResult.Event event, TextFormat format) throws JsonProcessingException {
        Map<String, Object> fields = format.eventFields(event.type(), ByteBuffer.wrap(event.payload()));
        String name = name(event, format);
        if (isService && (fields.isEmpty() || name.contains("+"))) {
            // Only the text tells an empty message from an unknown one, and which of two messages with one type it is.
            String[] text = words(event, format);
            if (text.length < 2 || text[1].startsWith("(")) {
                return null;
            }
            name = text[0];
        } else if (fields.isEmpty()) {
            return null;
        }
        return new Converted(name, escapeLoneSurrogates(mapper.writeValueAsString(fields)));
    }

    /** Splits a service's text for the event into its name and the rest. */
    private static String[] words(StreamResult.Event event, TextFormat format) {
        return format.formatEvent(event.type(), ByteBuffer.wrap(event.payload()))
                .split(" ", 2);
    }

    private String name(StreamResult.Event event, TextFormat format) {
        return names.computeIfAbsent(format, key -> new HashMap<>())
                .computeIfAbsent(event.type(), format::formatEventType);
    }

    /** UTF-8 cannot encode them, so a sink would store question marks. */
    private static String escapeLoneSurrogates(String json) {
        StringBuilder escaped = null;
        for (int i = 0; i < json.length(); ) {
            int point = json.codePointAt(i);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                escaped = escaped == null ? new StringBuilder().append(json, 0, i) : escaped;
                escaped.append("\\u").append(HexFormat.of().toHexDigits((char) point));
            } else if (escaped != null) {
                escaped.appendCodePoint(point);
            }
            i += Character.charCount(point);
        }
        return escaped == null ? json : escaped.toString();
    }
}
