using MiniKube.Cli.Mk.Exploring.Reports;
using MiniKube.Testing;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Exploring;
using MiniKube.Testing.Inputs;
using MiniKube.Testing.Objects;
using MiniKube.Testing.Reporting;
using MiniKube.Testing.Runs;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>One version of an operator.</summary>
internal sealed record Release(LocalProgram Program, IReadOnlyList<Manifest> Install);

/// <summary>What the command line asks for, with all its files read.</summary>
internal sealed record ExploreInput(LocalProgram Program, TestClusterOptions Cluster, ExploreOptions Options, RepeatLine Repeat)
{
    public IReadOnlyList<Manifest> Install { get; init; } = [];

    /// <summary>The release that runs the scenario and is then upgraded, or null.</summary>
    public Release? From { get; init; }

    public IReadOnlyList<IScenarioStep> Steps { get; init; } = [];

    public IReadOnlyList<(string File, string Text)> PodRules { get; init; } = [];

    public bool Resumes { get; init; }

    public SearchGate Gate { get; init; } = new([]);

    public IEnumerable<Manifest> Manifests =>
        [.. Install, .. From?.Install ?? [], .. Steps.OfType<ManifestStep>().SelectMany(step => step.File.Objects)];
}

/// <summary>Installs an operator in a test cluster, and runs the library's search on it.</summary>
internal sealed class Exploration(ExploreInput input, ReportFolder folder, ProgressPrinter progress, TimeProvider time)
{
    private const string Interrupted = "The search was interrupted.";

    /// <summary>How often the reports are written while the search runs, in case it is killed.</summary>
    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly List<string> _notices = [];
    private readonly SecretValues _secrets = HiddenValues.Of(input.Program.Environment.Values, [.. input.Manifests]);
    private readonly DateTimeOffset _start = time.GetUtcNow();
    private Search? _search;
    private DateTimeOffset _saved;

    private ExploreResult ResultSoFar => _search?.Result ?? new();

    /// <summary>However it ends, the clusters, their host and their files are gone, and the report has the runs that have ended.</summary>
    public async Task<SearchReport> RunAsync(CancellationToken cancellationToken)
    {
        // A CI system that cancels a job may kill this process before it has cleaned up.
        await using var early = cancellationToken.Register(() => Save(Interrupted));
        try
        {
            return ReportOf(await SearchAsync(cancellationToken), null);
        }
        catch (Exception e) when (e is SearchException or TestClusterException or TimeoutException or ArgumentException
            || cancellationToken.IsCancellationRequested)
        {
            // Ctrl-C also reaches the host, and the errors that follow from that are not a result.
            await HostProcess.StopSharedAsync();
            if (cancellationToken.IsCancellationRequested) return ReportOf(ResultSoFar, Interrupted);
            var message = e.Message.Replace("workloads; choose one of", "workloads; choose one with --workload", StringComparison.Ordinal);
            return ReportOf(ResultSoFar, _secrets.Hide(message)) with { FailedRun = (e as SearchException)?.Run ?? RunRecord.Empty };
        }
        finally
        {
            await HostProcess.StopSharedAsync();
        }
    }

    private SearchReport ReportOf(ExploreResult result, string? error) => new(Path.GetFileName(input.Program.Program), _start)
    {
        Result = result,
        Error = error,
        Ignored = input.Options.Ignore,
        Gate = input.Gate,
        Duration = time.GetUtcNow() - _start,
        Notices = [.. _notices],
    };

    private async Task<ExploreResult> SearchAsync(CancellationToken cancellationToken)
    {
        var passed = input.Options.OnlyLists ? null : ProgressFile.Open(folder.Progress, InputDigest.Of(input), input.Resumes, Notice);
        var waits = new WaitNotices(lines => progress.Lines(lines.Select(line => $"  {line}")), _secrets, time);
        var installed = await InstallAsync(waits, cancellationToken);
        await using var cluster = installed.Cluster;
        List<string> names = [.. installed.Steps.Select(step => _secrets.Hide(step.Description))];
        foreach (var (index, name) in names.Index()) progress.Line($"Step {index + 1}: {name}");
        var options = input.Options with
        {
            Accepts = input.Gate.Entries is [] ? null : input.Gate.Accepts,
            Wording = new Wording(ExploreFlags.NameOf, "To repeat it", fault => input.Repeat.For(fault, _secrets.Hide)),
            StepNames = names,
            UpgradeStep = input.From is null ? null : names.Count - 1,
            Passed = passed?.Earlier ?? [],
        };
        var listener = new SearchListener
        {
            Progress = step =>
            {
                waits.RecordOutput();
                Show(step);
            },
            Notice = Notice,
            Passed = run => passed?.Add(run),
            Waits = waits,
        };
        _search = new Search(installed.Subject, options, listener, _secrets);
        var result = await _search.RunAsync(cancellationToken);
        NoticeUnusedEntries(result);
        return result;
    }

    private async Task<Installed> InstallAsync(WaitNotices waits, CancellationToken cancellationToken)
    {
        using var waiter = waits.Follow("The install", "its cluster to start");
        var installer = new Installer(input, progress.Line, Notice, waiter.WaitFor);
        return await new Repeater(Notice).RunAsync("the install", () => installer.RunAsync(cancellationToken), _ => 1, cancellationToken);
    }

    /// <summary>Only a search of all faults can tell that a known finding is gone.</summary>
    private void NoticeUnusedEntries(ExploreResult result)
    {
        if (input.Options is not { Shard: null, Skip: [], MoreOnly: [], OnlyLists: false }) return;
        foreach (var entry in input.Gate.Unused(result))
            Notice($"This accepted finding did not occur. If it is fixed, remove its entry: {entry}");
    }

    private void Show(SearchProgress step)
    {
        progress.Show(step);
        if (step.Phase != SearchPhase.Recording && (step.Done == step.Total || time.GetUtcNow() - _saved >= SaveInterval))
            Save("The search was still running when this report was written.");
    }

    private void Save(string state)
    {
        if (input.Options.OnlyLists) return;
        try
        {
            lock (_gate) folder.Write(ReportOf(ResultSoFar, state));
        }
        catch (CommandException)
        {
            // If the last report cannot be written either, that is an error.
        }

        _saved = time.GetUtcNow();
    }

    private void Notice(string text)
    {
        lock (_gate)
            if (!_notices.Contains(text)) _notices.Add(text);
        progress.Line($"Note: {text}");
    }
}
