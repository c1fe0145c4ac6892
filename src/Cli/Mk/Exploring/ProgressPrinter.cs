using MiniKube.Cli.Mk.Exploring.Reports;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Testing.Reporting;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>Shows how far a search or a rehearsal is. A log gets a line for each run. On a terminal, most runs only advance the last
/// line.</summary>
/// <param name="output">Must not escape control characters.</param>
internal sealed class ProgressPrinter(TextWriter output, bool isTerminal, TimeProvider time) : IDisposable
{
    private const int BarWidth = 20;

    private readonly long _start = time.GetTimestamp();
    private readonly Lock _gate = new();
    private (int Done, int Total)? _running;
    private ITimer? _clock;

    public static ProgressPrinter OfStandardError(TimeProvider time) => new(new StreamWriter(Console.OpenStandardError()),
        !Console.IsErrorRedirected && Environment.GetEnvironmentVariable("TERM") is not (null or "" or "dumb"), time);

    public void Line(string text) => Draw(TerminalText.Line(text) + "\n");

    /// <summary>Prints lines that no other line may come between.</summary>
    public void Lines(IEnumerable<string> lines) => Draw(string.Concat(lines.Select(line => TerminalText.Line(line) + "\n")));

    public void Show(SearchProgress progress)
    {
        if (progress.Total == 0) return;
        var line = progress.Verdict is { } verdict
            ? $"  [{progress.Done}/{progress.Total}] {progress.Fault ?? "without faults"}: {Describe(progress.Phase, verdict)}"
            : Title(progress);
        Step(progress.Done, progress.Total, line, isWorthKeeping: progress.Verdict != Verdict.Passed);
    }

    /// <param name="isWorthKeeping">Whether a terminal gets the line too.</param>
    public void Step(int done, int total, string line, bool isWorthKeeping)
    {
        lock (_gate) _running = (done, total);
        if (isTerminal) _clock ??= time.CreateTimer(_ => Draw(""), null, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(1));
        if (isTerminal && !isWorthKeeping) Draw("");
        else Line(line);
    }

    /// <summary>Removes the last line from a terminal.</summary>
    public void Dispose()
    {
        _clock?.Dispose();
        lock (_gate)
        {
            _running = null;
            if (isTerminal) output.Write("\r\e[K");
            output.Flush();
        }
    }

    private static string Title(SearchProgress progress) => progress.Phase switch
    {
        SearchPhase.Recording => "Running the scenario without faults",
        SearchPhase.Searching => $"Trying {Report.Count(progress.Total, "fault")}",
        SearchPhase.Retrying => $"Retrying {Report.Count(progress.Total, "fault")} that did not fire",
        SearchPhase.Controlling => "Running without faults again, to tell differences from noise",
        _ => "Repeating the suspect runs with more patience",
    };

    private static string Describe(SearchPhase phase, Verdict verdict) =>
        verdict == Verdict.Failed && phase is not (SearchPhase.Recording or SearchPhase.Controlling)
            ? phase == SearchPhase.Confirming ? "failed again" : "suspect"
            : SearchReport.Describe(verdict);

    private void Draw(string lines)
    {
        lock (_gate)
        {
            output.Write(isTerminal && _running is { } progress ? $"\r\e[K{lines}{Bar(progress)}" : lines);
            output.Flush();
        }
    }

    private string Bar((int Done, int Total) progress) =>
        $"  {new string('█', BarWidth * progress.Done / progress.Total).PadRight(BarWidth, '░')} "
        + $"{progress.Done}/{progress.Total}  {Age.Short(time.GetElapsedTime(_start))}";
}
