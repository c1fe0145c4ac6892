namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>What a new machine reserves for its own processes and its operating system.</summary>
public static class MachineReservation
{
    private const long Mebibyte = 1 << 20;

    /// <summary>When idle, the processes of a control plane take about 330 MB, and those of a worker 200 MB. They grow with the number
    /// of pods, and so with the machine. A small machine keeps room for the add-ons and a few pods.</summary>
    /// <returns>The value of the kubelet's <c>--kube-reserved</c>.</returns>
    public static string For(bool isControlPlane, long memoryBytes)
    {
        var total = memoryBytes / Mebibyte;
        return isControlPlane
            ? $"cpu=250m,memory={Math.Min(Math.Min(512 + (total / 16), 2048), total / 2)}Mi"
            : $"cpu=100m,memory={Math.Min(Math.Min(256 + (total / 32), 1024), total / 4)}Mi";
    }
}
