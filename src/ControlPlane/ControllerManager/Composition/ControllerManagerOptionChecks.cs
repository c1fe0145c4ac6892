using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.ControllerManager.Composition;

/// <summary>Validates the flags of the controller manager, including the names of its controllers.</summary>
public static class ControllerManagerOptionChecks
{
    /// <summary>The first error in the options, or null.</summary>
    public static string? Validate(this ControllerManagerOptions o)
    {
        if (o.AllocateNodeCidrs && IpFamily.ValidateCidrs(o.ClusterCidr) is { } invalid) return $"--cluster-cidr: {invalid}";
        if (o.AllocateNodeCidrs && o.ServiceClusterIpRange.Length > 0 && IpFamily.ValidateCidrs(o.ServiceClusterIpRange) is { } problem)
            return $"--service-cluster-ip-range: {problem}";
        if (o.RootCaFile.Length > 0 && !File.Exists(o.RootCaFile)) return $"--root-ca-file: {o.RootCaFile} does not exist";
        if (o.MaxEndpointsPerSlice is < 1 or > 1000) return "--max-endpoints-per-slice must be between 1 and 1000";
        if (o.Signing.Validate() is { } error) return error;
        return o.Process.Validate([.. ControllerTable.For(o).Select(c => c.Name)]);
    }
}
