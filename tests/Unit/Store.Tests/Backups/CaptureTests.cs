using Etcdserverpb;
using Google.Protobuf;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Leases;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.State;

namespace MiniKube.Store.Tests.Backups;

/// <summary>Readers see a complete state, whatever the applier is doing.</summary>
public sealed class CaptureTests : IDisposable
{
    private const long Lease = 5;
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-capture-");
    private readonly StoreStateMachine _state;

    public CaptureTests()
    {
        _state = new StoreStateMachine(new FasterValueTier(_folder.FullName), listener: null, new LeaseClock(TimeProvider.System));
        Apply(new LeaseGrantRequest { ID = Lease, TTL = 100 });
        for (byte key = 1; key <= 30; key++)
            Apply(new PutRequest { Key = ByteString.CopyFrom(key), Value = ByteString.CopyFrom(new byte[100_000]), Lease = Lease });
        _state.CompleteBatch(1);
    }

    public void Dispose()
    {
        _state.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task An_ended_lease_is_captured_as_long_as_its_keys_are()
    {
        Apply(new LeaseRevokeRequest { ID = Lease });
        Assert.Equal((true, true), await CaptureAsync());
        _state.CompleteBatch(2);
        Assert.Equal((false, false), await CaptureAsync());
    }

    [Fact]
    public async Task Leases_are_captured_with_their_keys_while_a_snapshot_is_installed()
    {
        using var leader = new StoreStateMachine(new MemoryValueTier(), listener: null, new LeaseClock(TimeProvider.System));
        var large = new PutRequest { Key = ByteString.CopyFrom(2), Value = ByteString.CopyFrom(new byte[1_000_000]) }; // several reads
        await new LocalConsensus(leader).ProposeAsync(StoreCommand.Encode(large), default);
        await InstallAsync(leader, async () => Assert.Equal((true, true), await CaptureAsync()));
        Assert.Equal((false, false), await CaptureAsync());
    }

    [Fact]
    public async Task Values_can_be_read_while_a_snapshot_is_installed()
    {
        Assert.True(_state.View.TryGet([30], _state.View.Revision, out _, out var last));
        await InstallAsync(_state, () =>
        {
            Assert.NotNull(_state.View.Values.Read(last.ValueId));
            return Task.CompletedTask;
        });
    }

    private void Apply(IMessage request) => _state.Apply(new CommittedEntry(1, 1, StoreCommand.Encode(request).Request), new NoCaller());

    private async Task<(bool HasKey, bool HasLease)> CaptureAsync()
    {
        await using var moment = _state.CaptureForReading();
        return (moment.View.TryGet([1], moment.View.Revision, out _, out _), moment.Leases.Any(l => l.Id == Lease));
    }

    private async Task InstallAsync(StoreStateMachine leader, Func<Task> meanwhile)
    {
        using var bytes = new MemoryStream();
        await using (var snapshot = leader.CaptureSnapshot()) await snapshot.WriteToAsync(bytes, default);
        using var source = new ObservedStream(bytes.ToArray(), meanwhile);
        await _state.RestoreAsync(source, 2, default);
    }

    private sealed class ObservedStream(byte[] bytes, Func<Task> beforeRead) : MemoryStream(bytes)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await beforeRead();
            return await base.ReadAsync(buffer, cancellationToken);
        }
    }

    private sealed class NoCaller : IApplyContext
    {
        public bool HasCaller => false;

        public void SetResult(object? result)
        {
        }
    }
}
