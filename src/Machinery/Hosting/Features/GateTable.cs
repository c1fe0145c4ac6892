namespace MiniKube.Machinery.Hosting.Features;

/// <summary>The feature gates in <c>gates.txt</c>. A row has the name, the mark, the history, the readers and the gap.</summary>
public static class GateTable
{
    private const StringSplitOptions Words = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;

    private static readonly Lazy<Dictionary<string, FeatureGate>> Embedded = new(() =>
        Parse(typeof(GateTable).Assembly.ReadText("gates.txt")).ToDictionary(gate => gate.Name, StringComparer.Ordinal));

    public static IReadOnlyDictionary<string, FeatureGate> All => Embedded.Value;

    public static IEnumerable<FeatureGate> Parse(string text) =>
        text.Split('\n', Words).Where(line => !line.StartsWith('#')).Select(ParseRow);

    public static string FormatRow(FeatureGate gate)
    {
        var mark = gate.Mark == GateMark.None ? "-" : gate.Mark.ToString().ToLowerInvariant();
        var history = string.Join(", ", gate.History.Select(FormatStage));
        return $"{gate.Name} | {mark} | {history} | {string.Join(' ', gate.Readers)} | {gate.Gap}".TrimEnd();
    }

    private static FeatureGate ParseRow(string row)
    {
        var cells = row.Split('|', 5, StringSplitOptions.TrimEntries);
        GateStage[] history = [.. cells[2].Split(',', Words).Select(ParseStage)];
        GateReader[] readers = [.. cells[3].Split(' ', Words).Select(Enum.Parse<GateReader>)];
        return new FeatureGate(cells[0], history, readers)
        {
            Mark = cells[1] == "-" ? GateMark.None : Enum.Parse<GateMark>(cells[1], ignoreCase: true),
            Gap = cells[4],
        };
    }

    /// <param name="text">Such as <c>1.35 GA on locked</c>.</param>
    private static GateStage ParseStage(string text)
    {
        var words = text.Split(' ');
        return new GateStage(Version.Parse(words[0]), words[1], IsOn: words[2] == "on", IsLocked: words[^1] == "locked");
    }

    private static string FormatStage(GateStage stage) =>
        $"{stage.Since} {stage.Maturity} {(stage.IsOn ? "on" : "off")}{(stage.IsLocked ? " locked" : "")}";
}
