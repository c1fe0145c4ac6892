using System.CommandLine;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>--multi-tenant</c> of <c>mk up</c> and <c>mk init</c>.</summary>
internal sealed class MultiTenantOption : Option<bool?>
{
    public MultiTenantOption()
        : base("--multi-tenant") =>
        Description = "turn on the limits that keep untrusted tenants apart, which Kubernetes does not have; =false turns them off";

    public ClusterSpec Apply(ParseResult result, ClusterSpec spec) => spec with { MultiTenant = result.GetValue(this) ?? spec.MultiTenant };
}
