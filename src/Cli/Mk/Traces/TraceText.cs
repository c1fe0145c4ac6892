using System.Globalization;
using MiniKube.Cli.Mk.Printing;

namespace MiniKube.Cli.Mk.Traces;

/// <summary>A trace for a terminal: two lines for each step, and the outcome at the end.</summary>
internal static class TraceText
{
    private const int TimeWidth = 8;
    private static readonly string Indent = new(' ', (2 * TimeWidth) + 5);

    public static string Of(TraceView trace) => string.Concat(Lines(trace).Select(line => TerminalText.Line(line) + "\n"));

    public static string Duration(double milliseconds) => milliseconds switch
    {
        < 0.995 => milliseconds.ToString("0.00'ms'", CultureInfo.InvariantCulture),
        < 9.95 => milliseconds.ToString("0.0'ms'", CultureInfo.InvariantCulture),
        < 999.5 => milliseconds.ToString("0'ms'", CultureInfo.InvariantCulture),
        < 120_000 => (milliseconds / 1000).ToString("0.00's'", CultureInfo.InvariantCulture),
        _ => Age.Short(TimeSpan.FromMilliseconds(milliseconds)),
    };

    private static IEnumerable<string> Lines(TraceView trace)
    {
        var width = trace.Steps.Max(step => Title(step).Length);
        yield return string.Create(CultureInfo.InvariantCulture, $"{trace.Subject}, at {trace.Start.ToLocalTime():yyyy-MM-dd HH:mm:ss}");
        yield return "";
        yield return $"{"AT",TimeWidth} {"TOOK",TimeWidth}  {"PROCESS: STEP".PadRight(width)}  SOURCE";
        foreach (var step in trace.Steps)
        {
            var took = step.Took is { } milliseconds ? Duration(milliseconds) : "…";
            yield return $"{Duration(step.At),TimeWidth} {took,TimeWidth}  {Title(step).PadRight(width)}  {step.Source}";
            yield return Indent + step.Text + (step.Times > 1 ? $" ({step.Times} times)" : "");
            foreach (var detail in step.Details) yield return $"{Indent}- {detail}";
            if (step.Problem is not null) yield return $"{Indent}✗ {step.Problem}";
        }

        yield return "";
        foreach (var note in Notes(trace)) yield return note;
        yield return trace.Summary;
        if (trace.Reason is not null) yield return "Why: " + trace.Reason;
    }

    private static string Title(StepView step) => $"{step.Process}: {step.Name}";

    private static IEnumerable<string> Notes(TraceView trace)
    {
        var pods = trace.OtherPods switch { 0 => "", 1 => ", without those of 1 other pod", var n => $", without those of {n} other pods" };
        if (trace.Steps.Count < trace.AllSteps)
            yield return $"These are {trace.Steps.Count} of {trace.AllSteps} steps{pods}; add `--all` to see them all.";
        if (trace.Earlier > 0) yield return $"Earlier changes of this object: {trace.Earlier}; see `mk trace --back N`.";
        if (trace.Incomplete.Count > 0)
            yield return $"Steps may be missing: there was no room for all in {string.Join(", ", trace.Incomplete)}.";
    }
}
