using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster;

/// <summary>The names and addresses of the nodes and processes that one spec describes. Pure. Nodes and the processes of each kind are
/// numbered from 1.</summary>
internal interface IClusterTopology
{
    NodeNetwork Network { get; }

    /// <summary>The IPv4 networks that belong to the cluster alone.</summary>
    IEnumerable<ClusterRange> Ranges { get; }

    /// <summary>The names and addresses for which it needs certificates.</summary>
    PkiPlan Certificates { get; }

    /// <inheritdoc cref="ClusterSpec.NodeNumbers"/>
    IReadOnlyList<int> NodeNumbers { get; }

    /// <summary>The name that stands for all processes of the state folder; empty if there is none.</summary>
    string MachineName { get; }

    /// <inheritdoc cref="ClusterSpec.IsWorker"/>
    bool IsWorker { get; }

    /// <inheritdoc cref="MachineSpec.RuntimeEndpoint"/>
    string? RuntimeEndpoint { get; }

    string NodeName(int node);

    string NodeIp(int node);

    /// <summary>The node that a process fails with; 0 for none.</summary>
    int NodeOf(ProcessSpec process);

    /// <summary>The name of the process that a short name, such as <c>store</c>, stands for.</summary>
    string ProcessName(string shortName);

    /// <summary>Where the n-th process of each kind in the control plane serves its health and metrics.</summary>
    string Host(int n);

    /// <inheritdoc cref="ControlPlaneAddresses.Port"/>
    int Port(int usual, int n);

    (string Host, int ClientPort, int PeerPort) Store(int n);

    (string Host, int Port) ApiServer(int n);

    /// <summary>Whether a process listens on its port of the loopback address in addition to its own address.</summary>
    bool AlsoListensOnLoopback(ProcessKind process);
}
