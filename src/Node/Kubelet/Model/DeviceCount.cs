namespace MiniKube.Node.Kubelet.Model;

/// <summary>What a device plugin adds to the node's capacity, and how much of that is allocatable.</summary>
public sealed record DeviceCount(string Resource, int Capacity, int Healthy);
