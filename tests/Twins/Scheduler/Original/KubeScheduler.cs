using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MiniKube.Twins.Tests.Scheduler.Inputs;

namespace MiniKube.Twins.Tests.Scheduler.Original;

/// <summary>A process of the original, and what its log says about its attempts.</summary>
internal sealed partial class KubeScheduler : IAsyncDisposable
{
    /// <summary>No pod is retried before its back-off ends, nodes arrive sorted by name, and every pod is scored anew.</summary>
    private const string Gates = "--feature-gates=SchedulerPopFromBackoffQ=false,WatchListClient=false,OpportunisticBatching=false";

    private readonly Process _process;
    private readonly FileStream _log;
    private readonly Dictionary<string, Attempt> _attempts = [];
    private Attempt _current = new();
    private string _unfinishedLine = "";
    private string _lastLine = "";
    private bool _isReady;

    public KubeScheduler(string program, ApiProcesses api, JsonObject configuration)
    {
        var connected = configuration.DeepClone();
        connected["clientConnection"] = Draw.Json(new { kubeconfig = api.Kubeconfig, qps = 1000, burst = 1000 });
        File.WriteAllText($"{api.Folder}/config", connected.ToJsonString());
        _log = new FileStream($"{api.Folder}/scheduler.log", FileMode.Create, FileAccess.ReadWrite, FileShare.ReadWrite);
        _process = api.Start(program, "scheduler.log", $"--config={api.Folder}/config", "--leader-elect=false", "--secure-port=0", Gates,
            "--vmodule=schedule_one=10,default_preemption=5,server=3");
    }

    /// <summary>The output of <c>--write-config-to</c>, or null if the original refuses the configuration.</summary>
    public static async Task<string?> CompleteAsync(string program, ApiProcesses api, string configuration)
    {
        var (input, output) = ($"{api.Folder}/config", $"{api.Folder}/written");
        await File.WriteAllTextAsync(input, configuration);
        File.Delete(output);
        using var process = api.Start(program, "scheduler.log", $"--config={input}", "--master=https://127.0.0.1:1", "--secure-port=0",
            $"--write-config-to={output}");
        await process.WaitForExitAsync();
        return process.ExitCode == 0 ? await File.ReadAllTextAsync(output) : null;
    }

    /// <summary>Returns when the scheduler has read the whole cluster.</summary>
    public async Task WaitUntilReadyAsync()
    {
        for (ReadLog(); !_isReady; ReadLog())
        {
            if (_process.HasExited) throw new InvalidOperationException($"kube-scheduler has ended: {_lastLine}");
            await Task.Delay(20);
        }
    }

    /// <summary>Null if the pod has not been tried.</summary>
    public Attempt? AttemptFor(string pod)
    {
        ReadLog();
        return _attempts.GetValueOrDefault(pod);
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        await _log.DisposeAsync();
    }

    [GeneratedRegex("""
        \]\ "(About\ to\ try|Calculated\ node|Pods\ are\ potential).*
        (?:pod="\w+/|pods=\[\{"name":")([^"]+)"\S*(?:\ node="([^"]+)")?(?:\ score=(-?\d+))?
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Entry();

    private void ReadLog()
    {
        using var reader = new StreamReader(_log, Encoding.Latin1, detectEncodingFromByteOrderMarks: false, leaveOpen: true);
        var lines = (_unfinishedLine + reader.ReadToEnd()).Split('\n');
        _unfinishedLine = lines[^1];
        foreach (var line in lines[..^1])
        {
            _lastLine = line;
            _isReady |= line.Contains("Handlers synced", StringComparison.Ordinal);
            if (Entry().Match(line) is not { Success: true, Groups: var groups }) continue;
            var (pod, node) = (groups[2].Value, groups[3].Value);
            if (groups[1].Value == "Calculated node") _current.Scores[node] = long.Parse(groups[4].Value, CultureInfo.InvariantCulture);
            else if (groups[1].Value == "Pods are potential") _current.Victims.Add((node, pod));
            else if (!_attempts.TryAdd(pod, _current = new())) throw new InvalidOperationException($"kube-scheduler has tried {pod} twice");
        }
    }

    internal sealed class Attempt
    {
        public Dictionary<string, long> Scores { get; } = [];

        /// <summary>Those of every node that preemption has tried.</summary>
        public List<(string Node, string Pod)> Victims { get; } = [];
    }
}
