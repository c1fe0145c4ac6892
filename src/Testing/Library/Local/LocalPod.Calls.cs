using System.Globalization;
using System.Text.RegularExpressions;

namespace MiniKube.Testing.Local;

internal sealed partial class LocalPod
{
    private const int MaxUnansweredCalls = 50, MaxEarlyLines = 1000;
    private const string NameService = "/etc/nsswitch.conf";

    /// <summary>Applies where the pod's start has no limit.</summary>
    private static readonly TimeSpan MaxAnswerWait = TimeSpan.FromMinutes(1);

    private readonly List<AnswerProcess> _answers = [];
    private readonly List<FailedCall> _unanswered = [];
    private readonly Queue<string> _earlyLines = new();
    private Action<string>? _answerOutput;
    private CallRelay? _relay;

    /// <summary>A warning for each Service or pod that the program has called without getting an answer.
    /// It is empty if the program uses the network of this machine.</summary>
    public IReadOnlyList<string> UnansweredCalls
    {
        get
        {
            lock (_unanswered)
            {
                // A failed connection says more than an earlier lookup of the same Service.
                return [.. _unanswered
                    .Where(call => call.Port is not null || !_unanswered.Exists(other => other != call && other.Called == call.Called))
                    .Select(WarningFor)];
            }
        }
    }

    private string AnswerOption => _program.IsFromCommandLine ? "--answer" : "LocalProgram.Answers";

    /// <summary>Returns the names of the answers that have got no call.</summary>
    public async Task<List<string>> UncalledAnswersAsync(CancellationToken cancellationToken)
    {
        var ports = _answers.Count == 0 ? [] : await _session!.UncalledPortsAsync(cancellationToken).ConfigureAwait(false);
        return [.. _answers.Where(answer => ports.Contains(answer.Port)).Select(answer => answer.Name)];
    }

    /// <summary>Chooses who gets the output of the answers' programs, from their start on. Only the first call counts. By default, it is
    /// the receiver of the first instance's output.</summary>
    public void SendAnswerOutputTo(Action<string> output)
    {
        lock (_earlyLines)
        {
            _answerOutput ??= output + _program.Output;
            while (_earlyLines.TryDequeue(out var line)) _answerOutput(line);
        }
    }

    /// <summary>Why the program cannot have its answers, or null.</summary>
    public static string? WhyNoAnswers(LocalProgram program, Namespaces? namespaces = null)
    {
        if (program.Answers.Count == 0) return null;
        var (option, network) = program.IsFromCommandLine ? ("--answer", "--host-network") : ("LocalProgram.Answers", "HostNetwork");
        if (program.Answers.GroupBy(answer => answer.Rule).FirstOrDefault(same => same.Count() > 1) is { } twice)
            return $"{option} names {twice.First().Target} twice.";
        if (program.HostNetwork) return $"{option} cannot be used with {network}, because it needs a network of the program's own.";
        return (namespaces ?? Namespaces.OfThisSystem).WhyNot is { } reason ? $"{option} needs Linux namespaces. {reason}" : null;
    }

    [GeneratedRegex(@"^[ \t]*hosts[ \t]*:.*$", RegexOptions.Multiline)]
    private static partial Regex HostsLine();

    private void ReserveAnswers()
    {
        if (WhyNoAnswers(_program, _namespaces) is { } reason) throw new TestClusterException(reason);
        foreach (var answer in _program.Answers)
            _answers.Add(new(answer, _program.IsFromCommandLine ? $"--answer {answer.Target}" : $"the answer for {answer.Target}"));
    }

    private async Task StartAnswersAsync(CancellationToken cancellationToken)
    {
        if (_answers.Count == 0) return;
        var (folder, kubeconfig) = (ProgramFile.WorkingFolder(_program), _settings.AdminKubeconfig!(_folder.Root));
        var maxWait = _settings.MaxWait == Timeout.InfiniteTimeSpan ? MaxAnswerWait : _settings.MaxWait;
        foreach (var answer in _answers)
        {
            _settings.WaitingFor?.Invoke($"the program of {answer.Name} to listen on 127.0.0.1:$PORT");
            await answer.StartAsync(folder, kubeconfig, ReceiveAnswerLine, maxWait, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task EndCallsAsync()
    {
        if (_relay is not null) await _relay.DisposeAsync().ConfigureAwait(false);
        foreach (var answer in _answers) await answer.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>The sandbox's requests for a pod's name resolution. The machine's sources of names are left out, because mDNS would take
    /// <c>cluster.local</c>, and systemd-resolved would ask the machine's name server.</summary>
    private IEnumerable<string[]> NameSetup()
    {
        var (resolver, sources) = (Path.Combine(_folder.Root, "resolv.conf"), Path.Combine(_folder.Root, "nsswitch.conf"));
        File.WriteAllText(resolver,
            $"search {Container.Namespace}.svc.cluster.local svc.cluster.local cluster.local\nnameserver 10.96.0.10\noptions ndots:5\n");
        yield return ["replace", resolver, "/etc/resolv.conf"];
        if (!File.Exists(NameService)) yield break;
        File.WriteAllText(sources, HostsLine().Replace(File.ReadAllText(NameService), "hosts: files dns"));
        yield return ["replace", sources, NameService];
    }

    private void ReceiveAnswerLine(string line)
    {
        lock (_earlyLines)
        {
            if (_earlyLines.Count == MaxEarlyLines) _earlyLines.Dequeue();
            (_answerOutput ?? _earlyLines.Enqueue)(line);
        }
    }

    private void Remember(FailedCall call)
    {
        lock (_unanswered)
        {
            if (_unanswered.Count == MaxUnansweredCalls || _unanswered.Contains(call)) return;
            _unanswered.Add(call);
        }

        _settings.Notice?.Invoke(WarningFor(call));
    }

    private string WarningFor(FailedCall call)
    {
        var target = $"{call.Called}:{call.Port?.ToString(CultureInfo.InvariantCulture) ?? "PORT"}";
        if (call.IsOutside)
        {
            return $"The operator {(call.Port is null ? $"looked up {call.Called}" : $"called {target}")}, which is not in the cluster. "
                + $"If a program should answer, give the operator the name of a Service instead, and name that in {AnswerOption}.";
        }

        var addition = _program.IsFromCommandLine
            ? $"--answer '{target}=COMMAND'"
            : $"new LocalAnswer(\"{target}\", COMMAND) to {AnswerOption}";
        if (call.Port is null)
            return $"The operator looked up {call.Called}, which did not exist or had no pods. If a program should answer, add {addition}.";
        return _answers.Find(answer => answer.Port == call.LocalPort) is { } ended
            ? $"The operator called {target}, but the program of {ended.Name} had stopped listening. Look for its output in the log."
            : $"The operator called {target}, but simulated pods run no containers. To answer the call, add {addition}.";
    }
}
