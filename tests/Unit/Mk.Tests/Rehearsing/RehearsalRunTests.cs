using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Exploring;
using MiniKube.Cli.Mk.Rehearsing;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Mk.Tests.Rehearsing;

public sealed class RehearsalRunTests : IDisposable
{
    private static readonly string[] Names = ["losing a", "losing b", "draining a", "draining b"];

    private readonly ProgressPrinter _progress = new(TextWriter.Null, isTerminal: false, TimeProvider.System);
    private readonly List<string> _asked = [];

    public void Dispose() => _progress.Dispose();

    [Theory]
    [InlineData("losing b", "losing b,draining a,draining b")]
    [InlineData("draining b", "draining a,draining b")]
    public async Task After_a_failure_a_new_host_tries_the_remaining_losses_and_all_drains(string failsAt, string repeated)
    {
        var run = NewRun(fault => _asked.Count == 1 && fault.Equals(failsAt, StringComparison.Ordinal));

        Assert.Null(await run.RunAsync());
        Assert.Equal([string.Join(',', Names), repeated], _asked);
        Assert.Equal(Names, run.Outcomes.Select(outcome => outcome.Fault));
    }

    [Fact]
    public async Task A_rehearsal_that_keeps_failing_has_a_report_that_does_not_pass()
    {
        var run = NewRun(fault => fault is "draining b");

        Assert.Equal("timed out", await run.RunAsync());

        var report = new RehearsalReport("dump", [], run.Outcomes, []) { UntriedFaults = run.Untried }.NarrowedTo(["shop"]);
        Assert.Equal(["draining b"], report.Untried);
        Assert.EndsWith("The upgrade was not tried to its end.", report.Answers.Upgrade, StringComparison.Ordinal);
        Assert.StartsWith("Not finished", report.Title, StringComparison.Ordinal);
        Assert.True(report.Fails);
    }

    [Fact]
    public Task A_copy_that_never_starts_is_an_error() => Assert.ThrowsAsync<CommandException>(NewRun(fault => fault is "").RunAsync);

    /// <param name="fails">Gets the name of a fault, or an empty text for the start.</param>
    private RehearsalRun NewRun(Func<string, bool> fails)
    {
        var faults = Names.Select(name => new RehearsalFault(name, [], name.StartsWith("draining", StringComparison.Ordinal)));
        return new RehearsalRun(new RehearsalRequest([.. faults], [], 0, 0, null), request => Host(request).ToAsyncEnumerable(), _progress);

        IEnumerable<RehearsalMessage> Host(RehearsalRequest request)
        {
            _asked.Add(string.Join(',', request.Faults.Select(fault => fault.Name)));
            yield return fails("") ? throw new IOException("timed out") : new RehearsalMessage();
            foreach (var fault in request.Faults)
            {
                var outcome = new FaultOutcome(fault.Name, []) { IsDrain = fault.IsDrain };
                yield return fails(fault.Name) ? throw new IOException("timed out") : new RehearsalMessage { Outcome = outcome };
            }
        }
    }
}
