namespace MiniKube.Architecture.Tests;

/// <summary>Holds the store's layers.</summary>
public sealed class StoreLayerTests() : LayerTests("src/ControlPlane/Store", Layers)
{
    private static readonly (string Folder, string[] MayUse)[] Layers =
    [
        ("Threads", []),
        ("Wal", []),
        ("Mvcc", ["Threads"]),
        ("Leases", []),
        ("Membership", []),
        ("Auth", ["Mvcc", "Leases"]),
        ("Watch", ["Mvcc"]),
        ("Snapshots", ["Wal"]),
        ("Consensus", ["Threads", "Wal", "Snapshots", "Membership"]),
        ("State", ["Threads", "Mvcc", "Leases", "Auth", "Watch", "Consensus"]),
        ("Space", ["Auth", "Consensus", "State"]),
        ("Integrity", ["Auth", "Membership", "Consensus", "State"]),
        ("Backups", ["Threads", "Wal", "Mvcc", "Leases", "Membership", "Auth", "Snapshots", "Consensus", "State"]),
        ("Services", ["Threads", "Mvcc", "Leases", "Membership", "Auth", "Watch", "Snapshots", "Consensus", "State", "Space", "Backups"]),
        ("Operations", ["Wal", "Mvcc", "Leases", "Membership", "Snapshots", "Consensus", "State", "Backups"]),
        ("Protections", ["Mvcc"]),
        ("Tuning", []),
    ];
}
