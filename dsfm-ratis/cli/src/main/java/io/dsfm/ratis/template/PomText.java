package io.dsfm.ratis.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;

import java.nio.charset.Charset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Edits a user's POM, and keeps every other byte. The JDK's XML writers would reformat the file, and its parsers report no
 * exact offsets and reject some files that Maven accepts.
 *
 * <p>Threading: not thread-safe.
 */
final class PomText {

    private static final Pattern NO_MARKUP = Pattern.compile("(?s)<!--.*?-->|<\\?.*?\\?>|<!\\[CDATA\\[(.*?)]]>");
    private static final Pattern TAG = Pattern.compile("<(/?)([^\\s<>/!]+)(?:[^<>\"']++|\"[^\"]*+\"|'[^']*+')*+>");

    private final Charset charset;
    private final String text;
    /** The text with blanks in place of comments, so that offsets are the same in both. */
    private final String markup;

    private final List<Element> elements = new ArrayList<>();
    private final List<Edit> edits = new ArrayList<>();

    /**
     * An element and its offsets.
     *
     * @param path the names from the root down, such as {@code project/properties}
     * @param contentStart the end of the start tag, which is the element's end if it has no end tag
     */
    record Element(String path, int start, int contentStart, int contentEnd, int end) {}

    private record Edit(int start, int end, String replacement) {}

    PomText(byte[] file) throws NotAProjectException {
        charset = charsetOf(file);
        text = new String(file, charset);
        markup = NO_MARKUP.matcher(text).replaceAll(match -> " ".repeat(match.end() - match.start()));
        findElements();
    }

    /** Markup is ASCII in every common encoding but UTF-16, and ISO 8859-1 turns any other byte back into itself. */
    private static Charset charsetOf(byte[] file) {
        if (file.length >= 2 && (file[0] == 0 || file[0] == (byte) 0xFE)) {
            return UTF_16BE;
        }
        return file.length >= 2 && (file[1] == 0 || file[0] == (byte) 0xFF) ? UTF_16LE : ISO_8859_1;
    }

    private void findElements() throws NotAProjectException {
        Deque<Element> open = new ArrayDeque<>();
        for (Matcher tag = TAG.matcher(markup); tag.find(); ) {
            String name = tag.group(2);
            if (tag.group(1).isEmpty()) {
                String path = open.isEmpty() ? name : open.element().path() + "/" + name;
                Element empty = new Element(path, tag.start(), tag.end(), tag.end(), tag.end());
                if (tag.group().endsWith("/>")) {
                    elements.add(empty);
                } else {
                    open.push(empty);
                }
            } else if (!open.isEmpty() && ("/" + open.element().path()).endsWith("/" + name)) {
                Element opened = open.pop();
                elements.add(new Element(opened.path(), opened.start(), opened.contentStart(), tag.start(), tag.end()));
            } else {
                throw malformed("unexpected </" + name + ">", tag.start());
            }
        }
        if (!open.isEmpty()) {
            throw malformed("an element is not closed", open.element().start());
        }
    }

    private NotAProjectException malformed(String problem, int offset) {
        long line = text.chars().limit(offset).filter(c -> c == '\n').count() + 1;
        return new NotAProjectException("pom.xml is not well-formed XML: " + problem + " in line " + line);
    }

    /** Returns the elements whose path matches a regular expression. */
    List<Element> all(String path) {
        return elements.stream().filter(element -> element.path().matches(path)).toList();
    }

    Optional<Element> first(String path) {
        return all(path).stream().findFirst();
    }

    Optional<Element> child(Element parent, String name) {
        return all(Pattern.quote(parent.path() + "/" + name)).stream()
                .filter(child -> parent.start() < child.start() && child.start() < parent.end())
                .findFirst();
    }

    /** Returns an element's original text, without comments and surrounding whitespace. */
    String value(Element element) {
        String content = text.substring(element.contentStart(), element.contentEnd());
        return NO_MARKUP.matcher(content).replaceAll("$1").strip();
    }

    /** Returns the value of a child, or the empty string if there is none. */
    String value(Element parent, String name) {
        return child(parent, name).map(this::value).orElse("");
    }

    /** Replaces an element's text, and keeps the comments and the whitespace around it. */
    void setValue(Element element, String value) {
        String content = markup.substring(element.contentStart(), element.contentEnd());
        if (content.isBlank()) { // empty, or a CDATA section
            replaceContent(element, value);
            return;
        }
        int start = element.contentEnd() - content.stripLeading().length();
        edits.add(new Edit(start, start + content.strip().length(), value));
    }

    /** Adds lines as the last content of an element, with the file's line separator. */
    void append(Element parent, String lines) {
        String separator = text.contains("\r\n") ? "\r\n" : "\n";
        String added = lines.lines().map(line -> separator + line).collect(Collectors.joining());
        if (parent.contentStart() == parent.end()) {
            replaceContent(parent, added + separator);
            return;
        }
        int end = text.substring(0, parent.contentEnd()).stripTrailing().length();
        edits.add(new Edit(end, end, added));
    }

    private void replaceContent(Element element, String content) {
        if (element.contentStart() == element.end()) {
            String name = element.path().substring(element.path().lastIndexOf('/') + 1);
            edits.add(new Edit(element.end() - "/>".length(), element.end(), ">" + content + "</" + name + ">"));
        } else {
            edits.add(new Edit(element.contentStart(), element.contentEnd(), content));
        }
    }

    /** Returns the file with all edits. */
    byte[] bytes() {
        StringBuilder edited = new StringBuilder(text);
        edits.stream()
                .sorted(Comparator.comparingInt(Edit::start).reversed())
                .forEach(edit -> edited.replace(edit.start(), edit.end(), edit.replacement()));
        return edited.toString().getBytes(charset);
    }
}
