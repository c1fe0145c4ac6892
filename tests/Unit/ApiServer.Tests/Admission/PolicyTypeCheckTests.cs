using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class PolicyTypeCheckTests
{
    /// <summary>A policy for several kinds has many such errors, although it works.</summary>
    [Fact]
    public void The_warnings_leave_room_for_the_policy()
    {
        var expression = string.Join(" || ", Enumerable.Repeat("has(object.spec.template)", 50));
        var spec = new ValidatingAdmissionPolicySpec
        {
            MatchConstraints = new() { ResourceRules = [new() { ApiGroups = [""], ApiVersions = ["v1"], Resources = ["pods"] }] },
            Validations = [.. Enumerable.Repeat(new Validation { Expression = expression }, 40)],
        };

        var warnings = PolicyTypeCheck.Check(spec, ResourceTable.All);

        Assert.InRange(warnings.Count, 20, 40);
        Assert.All(warnings, w => Assert.Contains("undefined field 'template'", w.Warning, StringComparison.Ordinal));
        Assert.InRange(warnings.Sum(w => w.Warning.Length), 1, 100_000);
    }
}
