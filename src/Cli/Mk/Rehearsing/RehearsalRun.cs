using MiniKube.Cli.Mk.Exploring;
using MiniKube.Machinery.Cluster.Simulated;
using MiniKube.Testing.Reporting;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>Collects the outcomes of a rehearsal. If the host ends too early, as it can on a machine that stalls, a new host tries the
/// remaining faults. If that fails too, the outcomes so far are kept for the report.</summary>
/// <param name="startHost">See <see cref="RehearsalHost.RunAsync"/>.</param>
internal sealed class RehearsalRun(RehearsalRequest request, Func<RehearsalRequest, IAsyncEnumerable<RehearsalMessage>> startHost,
    ProgressPrinter progress)
{
    private const int MaxHosts = 3;

    private readonly List<FaultOutcome> _outcomes = [];

    /// <summary>The message about the copy at rest. It is set when <see cref="RunAsync"/> has returned.</summary>
    public RehearsalMessage? Start { get; private set; }

    public IReadOnlyList<FaultOutcome> Outcomes => _outcomes;

    /// <summary>The faults that have no outcome.</summary>
    public IReadOnlyList<RehearsalFault> Untried =>
        [.. request.Faults.ExceptBy(_outcomes.Select(outcome => outcome.Fault), fault => fault.Name, StringComparer.Ordinal)];

    /// <returns>Why the rehearsal has not finished, or null if it has.</returns>
    /// <exception cref="CommandException">The copy has not come to rest even without a fault, so there is nothing to report.</exception>
    public async Task<string?> RunAsync()
    {
        for (var hosts = 1; ; hosts++)
        {
            try
            {
                await FollowAsync();
                return null;
            }
            catch (IOException) when (hosts < MaxHosts)
            {
                progress.Line("The copy has failed; starting it again");
            }
            catch (Exception e) when (e is IOException or CommandException)
            {
                return Start is null ? throw new CommandException(e.Message) : e.Message;
            }
        }
    }

    private async Task FollowAsync()
    {
        // Each drain starts from the one before it, so a new host repeats them all.
        var total = request.Faults.Count;
        var untried = Untried;
        var remaining = request.Faults.Where(fault => fault.IsDrain || untried.Contains(fault)).ToList();
        await foreach (var message in startHost(request with { Faults = remaining }))
        {
            var outcome = message.Outcome;
            if (outcome is null)
            {
                Start = message;
                progress.Step(total - remaining.Count, total, $"Trying {Report.Count(remaining.Count, "fault")}", isWorthKeeping: true);
                continue;
            }

            _outcomes.RemoveAll(earlier => string.Equals(earlier.Fault, outcome.Fault, StringComparison.Ordinal));
            _outcomes.Add(outcome);
            var harmed = outcome.Verdicts.Where(verdict => verdict.Harm > Harm.NotJudged).DistinctBy(verdict => verdict.Workload).Count();
            var done = _outcomes.Count(tried => tried.Fault is not FaultOutcome.OfChange);
            progress.Step(done, total, $"  [{done}/{total}] {outcome.Fault}: {Report.Count(harmed, "workload")} harmed",
                isWorthKeeping: false);
        }
    }
}
