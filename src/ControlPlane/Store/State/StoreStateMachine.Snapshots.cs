using Etcdserverpb;
using Google.Protobuf;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.Threads;

namespace MiniKube.ControlPlane.Store.State;

/// <summary>Saving and restoring the state.</summary>
internal sealed partial class StoreStateMachine
{
    public ISnapshotSource CaptureSnapshot()
    {
        _keys.Publish();
        return new StateSnapshot(_keys.Pin(), _leases.All(), _alarms.All, _auth.State, _ancestry) { Renewals = _leases.Renewals() };
    }

    /// <summary>
    /// Like <see cref="CaptureSnapshot"/>, but from any thread, and of what readers see. The lease of every key is included. Leases
    /// that the current batch grants or ends may be included too.
    /// </summary>
    public StateSnapshot CaptureForReading()
    {
        var (keys, leases) = _leases.Capture(_keys.Pin);
        return new StateSnapshot(keys, leases, _alarms.All, _auth.State, _ancestry) { Renewals = _leases.Renewals() };
    }

    /// <inheritdoc/>
    public async Task<HistoryHash?> HashAsync(long revision, CancellationToken cancellationToken)
    {
        await using var pinned = CaptureForReading();
        var view = pinned.View;
        if (view.Resolve(revision, out var at) is not null) return null;
        if (await OwnThreads.RunAsync(() => KvHash.Of(view, at), cancellationToken) is { } hash)
            return new HistoryHash(at, view.CompactRevision, view.Revision, hash);

        // A snapshot that was installed meanwhile lacks the values that it has compacted, even if they are pinned.
        return View.CompactRevision != view.CompactRevision ? null : throw new InvalidDataException("a value is missing");
    }

    public async Task RestoreAsync(Stream source, ulong appliedIndex, CancellationToken cancellationToken)
    {
        try
        {
            await RestoreAsync(source, cancellationToken);
        }
        catch (Exception e) when (
            e is InvalidProtocolBufferException or OverflowException or ArgumentException or FormatException or IndexOutOfRangeException)
        {
            throw new InvalidDataException("the state is inconsistent", e);
        }
    }

    private async Task RestoreAsync(Stream source, CancellationToken cancellationToken)
    {
        var reader = new StateReader(source, _keys.RestoreValue);
        var head = await reader.ReadHeadAsync(cancellationToken);
        _unpublished.Clear();
        _leases.Clear();
        Clock.Clear();
        _alarms.Replace(head.Alarms);
        _auth.Replace(head.Auth);
        _ancestry = head.Ancestry;
        foreach (var (id, ttl) in head.Leases)
        {
            _leases.Grant(id, ttl);
            Clock.Start(id, ttl);
        }

        foreach (var (id, count) in head.Renewals) Clock.Start(id, _leases.Ttl(id) ?? 0, _leases.Renewed(id, count));

        _keys.Reset(head.Revision, head.CompactRevision);
        while (await reader.ReadKeyAsync(cancellationToken) is { } key)
        {
            _keys.RestoreKey(key.Key, key.Versions);
            var last = key.Versions[^1];
            if (last.Lease != 0) _leases.Move(UnsafeByteOperations.UnsafeWrap(key.Key), 0, last.Lease);
        }

        _keys.FinishRestore();
        _keys.Publish();
        _leases.ForgetEnded();
        _listener?.Reset(View);
        _keys.ForgetOldValues();
    }
}
