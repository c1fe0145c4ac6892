using Grpc.Core;

namespace MiniKube.Machinery.Grpc.Client;

/// <summary>The namespace in which containerd keeps the images and containers of the CRI.</summary>
public static class ContainerdNamespace
{
    public const string Name = "k8s.io";

    /// <summary>Calls to containerd's own API need this header.</summary>
    public static Metadata.Entry Header { get; } = new("containerd-namespace", Name);
}
