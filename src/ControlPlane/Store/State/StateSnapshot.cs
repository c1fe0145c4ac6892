using Etcdserverpb;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.Store.V1;

namespace MiniKube.ControlPlane.Store.State;

/// <summary>The state at one moment. Its values can be read until it is disposed.</summary>
internal sealed class StateSnapshot(
    PinnedView keys, IReadOnlyList<(long Id, long Ttl)> leases, IReadOnlyList<AlarmMember> alarms, AuthState auth, Ancestry ancestry)
    : ISnapshotSource
{
    public MvccView View => keys.View;

    public IReadOnlyList<(long Id, long Ttl)> Leases => leases;

    public IReadOnlyList<AlarmMember> Alarms => alarms;

    public AuthState Auth => auth;

    public Ancestry Ancestry => ancestry;

    /// <summary>How often each lease was renewed; leases that never were are left out.</summary>
    public IReadOnlyList<(long Id, long Count)> Renewals { get; init; } = [];

    public Task WriteToAsync(Stream target, CancellationToken cancellationToken) =>
        StateWriter.WriteAsync(
            target, new StateHead(View.Revision, View.CompactRevision, alarms, leases, auth) { Renewals = Renewals, Ancestry = ancestry },
            keys.View, cancellationToken);

    public ValueTask DisposeAsync()
    {
        keys.Dispose();
        return ValueTask.CompletedTask;
    }
}
