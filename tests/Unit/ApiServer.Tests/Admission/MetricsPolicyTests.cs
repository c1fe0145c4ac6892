using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>The policy in deploy/manifests/metrics.yaml: the token of the metrics server, which its node has, cannot be used to
/// redirect its API.</summary>
public sealed class MetricsPolicyTests
{
    private const string Service = "\"service\":{\"namespace\":\"kube-system\",\"name\":\"metrics-server\",\"port\":443}";

    [Theory]
    [InlineData("\"groupPriorityMinimum\":100,\"caBundle\":\"QQ==\"," + Service, "metrics-server", true)]
    [InlineData("\"groupPriorityMinimum\":19000," + Service, "metrics-server", false)]
    [InlineData("\"groupPriorityMinimum\":100,\"insecureSkipTLSVerify\":true," + Service, "metrics-server", false)]
    [InlineData("\"groupPriorityMinimum\":100,\"service\":{\"namespace\":\"evil\",\"name\":\"x\",\"port\":443}", "metrics-server", false)]
    [InlineData("\"groupPriorityMinimum\":19000," + Service, "other", true)]
    [InlineData("\"groupPriorityMinimum\":100," + Service, "metrics-server", false, "kube-aggregator.kubernetes.io/automanaged")]
    public async Task Only_the_authority_can_be_changed(string spec, string account, bool isAllowed, string label = "a")
    {
        var objects = new InMemoryObjects();
        ManifestPolicies.AddTo(objects, "metrics.yaml");
        var write = Requests.Write(objects, "apiservices", ApiService(spec, label), "apiregistration.k8s.io",
            ApiService("\"groupPriorityMinimum\":100," + Service), AdmissionOperation.Update, ns: "",
            user: Requests.User("system:serviceaccount:kube-system:" + account));

        var error = await Record.ExceptionAsync(async () => await ManifestPolicies.Plugin(objects).ValidateAsync(write, default));

        if (isAllowed) Assert.Null(error);
        else Assert.Contains("can only change the caBundle", Assert.IsType<StatusException>(error).Message, StringComparison.Ordinal);
    }

    private static string ApiService(string spec, string label = "a") => $$"""
        {"apiVersion":"apiregistration.k8s.io/v1","kind":"APIService",
         "metadata":{"name":"v1beta1.metrics.k8s.io","labels":{"{{label}}":"true"} },
         "spec":{"group":"metrics.k8s.io","version":"v1beta1","versionPriority":100,{{spec}} } }
        """;
}
