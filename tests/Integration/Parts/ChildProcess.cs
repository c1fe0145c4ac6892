using System.Diagnostics;
using System.Text;

namespace MiniKube.Integration.Tests.Parts;

/// <summary>A process that is killed at the end of the test.</summary>
public sealed class ChildProcess : IAsyncDisposable
{
    /// <summary>The longest pause between two checks. On a busy machine, frequent checks would delay what they wait for.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private readonly Process _process;
    private readonly StringBuilder _output = new();

    private ChildProcess(Process process) => _process = process;

    public bool HasEnded => _process.HasExited;

    public int Id => _process.Id;

    /// <summary>What it has written so far, for failure messages.</summary>
    public string Output
    {
        get
        {
            lock (_output) return _output.ToString();
        }
    }

    public static ChildProcess Start(string program, IEnumerable<string> arguments,
        IEnumerable<(string Name, string Value)>? environment = null)
    {
        var info = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (var (name, value) in environment ?? []) info.Environment[name] = value;
        var child = new ChildProcess(Process.Start(info)!);
        child._process.OutputDataReceived += (_, e) => child.Keep(e.Data);
        child._process.ErrorDataReceived += (_, e) => child.Keep(e.Data);
        child._process.BeginOutputReadLine();
        child._process.BeginErrorReadLine();
        return child;
    }

    /// <summary>Waits until the condition holds. Fails if the process ends, or after ten minutes.</summary>
    public async Task WaitUntilAsync(Func<Task<bool>> isReady)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        for (var pause = TimeSpan.FromMilliseconds(100); !await isReady(); pause = pause * 1.3 < LongestPause ? pause * 1.3 : LongestPause)
        {
            if (HasEnded) throw new InvalidOperationException($"{_process.StartInfo.FileName} ended: {Output}");
            if (patience.IsCancellationRequested)
                throw new TimeoutException($"{_process.StartInfo.FileName} did not become ready: {Output}");
            await Task.Delay(pause);
        }
    }

    /// <returns>The exit code. Fails after ten minutes.</returns>
    public async Task<int> WaitForExitAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(10));
        return _process.ExitCode;
    }

    public void Kill() => _process.Kill();

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited) _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private void Keep(string? line)
    {
        lock (_output) _output.AppendLine(line);
    }
}
