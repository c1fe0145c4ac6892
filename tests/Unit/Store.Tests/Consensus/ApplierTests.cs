using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Membership;

namespace MiniKube.Store.Tests.Consensus;

public sealed class ApplierTests : IDisposable
{
    private static readonly TimeSpan Guard = TimeSpan.FromMinutes(1);
    private readonly ListMachine _machine = new();
    private readonly SnapshotTaker _snapshots;
    private readonly Applier _applier;

    public ApplierTests()
    {
        var options = new ConsensusOptions { DataFolder = "unused", ClusterId = 1, Self = new Member { Id = 1 } };
        var pending = new PendingProposals(options.Time, options.Random, limit: 10, Guard);
        var reads = new ReadBarriers(options.Time, options.Random, Guard, Guard);
        _snapshots = new SnapshotTaker(options, files: null!, disk: null!, metrics: null!, NullLogger.Instance);
        _applier = new Applier(_machine, new CoreInbox(options.Loops.Create("raft")), pending, reads, new MembershipState(), files: null!,
            _snapshots, replayThrough: 0, options, NullLogger.Instance);
    }

    public void Dispose() => _snapshots.Dispose();

    [Fact]
    public async Task Nothing_is_applied_after_the_loop_has_failed()
    {
        Commit(1, new byte[100]); // not quick, and not a request
        await Assert.ThrowsAsync<InvalidDataException>(() => _applier.RunAsync(CancellationToken.None).WaitAsync(Guard));

        Commit(2, []);

        Assert.Equal(0UL, _applier.AppliedIndex);
    }

    [Fact]
    public async Task A_failure_to_inspect_an_entry_ends_the_loop_instead_of_reaching_the_caller()
    {
        _machine.InspectionFailure = new IOException("unreadable");

        Commit(1, new byte[100]);

        await Assert.ThrowsAsync<IOException>(() => _applier.RunAsync(CancellationToken.None).WaitAsync(Guard));
    }

    private void Commit(ulong index, byte[] data)
    {
        _applier.Enqueue(new ApplyWork.Apply(new[] { new Entry(1, index, EntryType.Normal, data) }, ConfState.Empty));
        _applier.ApplyHere();
    }
}
