namespace MiniKube.Machinery.Cluster;

/// <summary>What a command can need, and not every kind of cluster has.</summary>
[Flags]
public enum ClusterFeatures
{
    None = 0,

    /// <summary>Nodes have a kubelet and a container runtime, so pods run, and need images.</summary>
    RealNodes = 1 << 0,

    /// <summary>A shell can be opened on a node from where <c>mk</c> runs.</summary>
    NodeShell = 1 << 1,

    /// <summary>Components are separate processes, whose connections can be cut, and whose disks can be filled or slowed.</summary>
    Faults = 1 << 2,

    /// <summary>The members of the store are processes of their own, which can be added, removed and restored.</summary>
    StoreMembers = 1 << 3,

    /// <summary>The store takes scheduled backups.</summary>
    Backups = 1 << 4,

    /// <summary>All processes record their steps in one state folder.</summary>
    Traces = 1 << 5,

    /// <summary>All processes of the cluster can be broken and repaired from one place.</summary>
    Drills = 1 << 6,

    /// <summary>The flags and files of all nodes can be changed from one place.</summary>
    Mysteries = 1 << 7,

    /// <summary>Other machines can join and leave, and are upgraded one at a time.</summary>
    Machines = 1 << 8,

    /// <summary><c>mk</c> can stop the whole cluster, because no other program owns it.</summary>
    Teardown = 1 << 9,

    /// <summary>The API server can make the requests of one client fail.</summary>
    ClientFaults = 1 << 10,

    /// <summary>It hands out kubeconfigs for use outside its state folder.</summary>
    KubeconfigExport = 1 << 11,
}
