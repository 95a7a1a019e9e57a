package io.dsfm.ratis.loader;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides what the unquoted words for a missing value, such as {@code NULL}, mean in the text columns of a CSV file. In
 * other columns they have only one reading, which {@link Column} applies.
 */
final class NullMarkers {
    private static final Set<String> COMMON = Set.of("\\N", "NULL", "null", "None", "NA", "<NA>", "NaN", "nan", "NaT");

    /** The first text cell with each marker. */
    private final Map<String, Cell> inText = new LinkedHashMap<>();

    /** The markers that left a field of another type unset, including the empty cell. */
    private final Set<String> elsewhere = new HashSet<>();

    private boolean hasUnquotedText;
    private boolean hasQuotedText;
    private Set<String> markers = Set.of();

    NullMarkers(@Nullable String chosen) {
        if (chosen != null) {
            markers = Set.of(chosen);
        }
    }

    static boolean isCommon(String text) {
        return COMMON.contains(text);
    }

    void observeText(Cell cell, boolean isQuoted) {
        if (isQuoted) {
            hasQuotedText = true;
        } else if (isCommon(cell.text())) {
            inText.putIfAbsent(cell.text(), cell);
        } else {
            hasUnquotedText = true;
        }
    }

    void observeUnset(String marker) {
        elsewhere.add(marker.strip());
    }

    /**
     * Chooses the markers, or refuses the file. {@code NA} and {@code None} are ordinary text unless the file uses them as
     * markers, whereas {@code NULL} is suspect unless the file marks missing values with empty cells.
     */
    void decide(boolean hasQuotedHeader) {
        if (!markers.isEmpty()) {
            return;
        }
        if (hasQuotedHeader && hasQuotedText && !hasUnquotedText) { // R quotes all text
            markers = inText.keySet();
            return;
        }
        inText.forEach((marker, cell) -> {
            boolean isSuspect = marker.equals("\\N") || (marker.equals("NULL") && !elsewhere.contains(""));
            if (isSuspect || elsewhere.contains(marker)) {
                throw cell.refusal("this may be text or a missing value; use --null '" + marker
                        + "' to leave the field unset, or --null '' to keep the text");
            }
        });
    }

    boolean isMarker(String unquoted) {
        return markers.contains(unquoted);
    }
}
