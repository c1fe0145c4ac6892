using System.Collections.Concurrent;
using System.Diagnostics;

namespace MiniKube.Machinery.Cluster;

/// <summary>Prints one line for each finished step, with its outcome and duration.</summary>
/// <param name="output">Standard error in commands, because standard output is for results.</param>
public sealed class Progress(TextWriter output, TimeProvider time)
{
    private readonly long _started = time.GetTimestamp();
    private readonly ConcurrentDictionary<string, bool> _warnings = new();

    public TimeSpan Elapsed => time.GetElapsedTime(_started);

    /// <summary>Whether <see cref="Lacks"/> has been called, so that the command must not say "ready".</summary>
    public bool IsLacking { get; private set; }

    /// <summary>Warns of a part of the cluster that does not work, although the command has done all that it can.</summary>
    public void Lacks(string name, string text)
    {
        IsLacking = true;
        Line("!", name, text);
    }

    public Task StepAsync(string name, Func<Task> work, string outcome) => StepAsync(name, async () =>
    {
        await work().ConfigureAwait(false);
        return outcome;
    }, text => text);

    /// <param name="outcome">What to print of the result; null prints nothing.</param>
    public async Task<T> StepAsync<T>(string name, Func<Task<T>> work, Func<T, string?> outcome)
    {
        var begin = time.GetTimestamp();
        try
        {
            var result = await work().ConfigureAwait(false);
            if (outcome(result) is { } text) Line("✓", name, $"{text} ({Seconds(time.GetElapsedTime(begin))})");
            return result;
        }
        catch (Exception e) when (Fail(name, e))
        {
            throw new UnreachableException();
        }
    }

    public void Line(string mark, string name, string text) => output.WriteLine($"{mark} {name,-16} {text}");

    /// <summary>Prints a warning once, although a command may repeat its checks.</summary>
    internal void WarnOnce(string name, string text)
    {
        if (_warnings.TryAdd(text, true)) Line("!", name, text);
    }

    private static string Seconds(TimeSpan span) => span.TotalSeconds < 10 ? $"{span.TotalSeconds:0.0}s" : $"{span.TotalSeconds:0}s";

    /// <summary>
    /// Called as an exception filter, so that the line appears before anything that the exception triggers. Never handles it.
    /// </summary>
    private bool Fail(string name, Exception error)
    {
        Line("✗", name, error is OperationCanceledException { InnerException: not TimeoutException } ? "interrupted" : "failed");
        return false;
    }
}
