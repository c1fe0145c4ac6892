using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed partial class ValidatingPolicyTests
{
    [Fact]
    public async Task A_cancelled_request_is_not_admitted_by_the_failure_policy()
    {
        Policy(""" "failurePolicy":"Ignore","validations":[{"expression":"false"}] """);
        Bind("""{"policyName":"p","validationActions":["Deny"]}""");
        var write = new AdmissionAttributes
        {
            Context = Requests.Context(_objects, "apps", "deployments", isCancelled: true),
            Operation = AdmissionOperation.Create,
            Object = Write(1).Object,
        };
        await Assert.ThrowsAsync<OperationCanceledException>(() => Plugin().ValidateAsync(write, default).AsTask());
    }
}
