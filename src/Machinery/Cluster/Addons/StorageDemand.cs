namespace MiniKube.Machinery.Cluster.Addons;

/// <summary>The label with which version 0.1.0 starts the volume provisioner on the control plane. Later versions always run it.</summary>
public static class StorageDemand
{
    public const string Label = "storage.mk.dev/in-use";

    /// <summary>Selects the Nodes of the control plane that lack the label.</summary>
    public const string WaitingNodes = $"{MachineAddons.ControlPlaneLabel},!{Label}";
}
