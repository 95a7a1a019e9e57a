package io.dsfm.ratis.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Applies the key {@code stagger}: it moves the full instances out of process, and numbers them with
 * {@link ProcessOptions#STAGGER}. The node derives their JVM options from those numbers, since only it knows its machine.
 *
 * <p>Threading: stateless.
 */
final class StaggerReader {

    private static final String KEY = "stagger";

    /** Options that would override the staggered sizes. */
    private static final Pattern GENERATION_SIZE = Pattern.compile("-Xmn.*|-XX:(NewSize|MaxNewSize|NewRatio)=.*");

    private StaggerReader() {}

    /** Returns the instances that the node runs. A single full instance becomes a pair. */
    static List<InstanceProfile> read(YamlSection root, List<InstanceProfile> listed) {
        if (!isOn(root)) {
            return listed;
        }
        List<InstanceProfile> instances = new ArrayList<>(listed);
        List<InstanceProfile> full =
                listed.stream().filter(each -> !each.isShadow()).toList();
        full.forEach(instance -> check(root, instance));
        if (full.size() == 1) {
            InstanceProfile single = full.get(0);
            if (!single.settings().isEmpty()) { // a setting may name a file, which two instances must not share
                root.reject(
                        KEY,
                        "on",
                        "off, unless the variant with 'settings' is listed twice, with values that both can use");
            }
            instances.add(instances.indexOf(single) + 1, single);
        }
        int count = Math.max(2, full.size());
        int number = 0;
        for (int i = 0; i < instances.size(); i++) {
            if (!instances.get(i).isShadow()) {
                instances.set(i, numbered(instances.get(i), ++number, count));
            }
        }
        return instances;
    }

    private static boolean isOn(YamlSection root) {
        if (root.isText(KEY, "true") || root.isText(KEY, "false")) {
            return root.isText(KEY, "true");
        }
        return root.choice(KEY, List.of("on", "off"), "off").equals("on");
    }

    private static void check(YamlSection root, InstanceProfile instance) {
        if (instance.hasProgram()) {
            root.reject(KEY, "on", "off, because " + instance.label() + " runs a command instead of a JVM");
        }
        process(instance).options().stream()
                .filter(GENERATION_SIZE.asMatchPredicate())
                .findFirst()
                .ifPresent(option -> root.reject(KEY, "on", "off, because " + option + " sets a generation's size"));
    }

    private static InstanceProfile numbered(InstanceProfile instance, int number, int count) {
        ProcessOptions process = process(instance);
        List<String> options = new ArrayList<>(process.options());
        options.add(ProcessOptions.STAGGER + number + "/" + count);
        return instance.in(new ProcessOptions(process.java(), options, process.command(), process.replaceAtPercent()));
    }

    private static ProcessOptions process(InstanceProfile instance) {
        return Objects.requireNonNullElse(instance.process(), ProcessOptions.DEFAULT);
    }
}
