using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class DeviceQuotaTests
{
    private const string Gpus = "gpu.deviceclass.resource.k8s.io/devices";

    [Theory]
    [InlineData("""{"exactly":{"deviceClassName":"gpu","count":2}},{"exactly":{"deviceClassName":"gpu"}}""", 3)]
    [InlineData("""{"exactly":{"deviceClassName":"gpu","allocationMode":"All"}},{"exactly":{"deviceClassName":"other"}}""", 32)]
    [InlineData("""{"firstAvailable":[{"deviceClassName":"gpu","count":4},{"deviceClassName":"gpu","count":2}]}""", 4)]
    public async Task A_quota_counts_the_most_devices_that_a_claim_can_get(string requests, int count)
    {
        var claim = $$"""{"metadata":{"name":"c","namespace":"default"},"spec":{"devices":{"requests":[{{requests}}]} } }""";
        var objects = new InMemoryObjects()
            .With("", "resourcequotas", $$"""{"metadata":{"name":"q","namespace":"default"},"spec":{"hard":{"{{Gpus}}":"5"} } }""")
            .With("resource.k8s.io", "resourceclaims", claim);
        var another = Requests.Write(objects, "resourceclaims", claim, "resource.k8s.io");

        var refused = await Assert.ThrowsAsync<StatusException>(
            () => new ResourceQuotaPlugin(objects).ValidateAsync(another, default).AsTask());

        Assert.Contains($"requested: {Gpus}={count}, used: {Gpus}={count},", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("pods", 1, false, "requested: requests.a.io/gpu=1, used: requests.a.io/gpu=3,")]
    [InlineData("resourceclaims", 2, false, "requested: requests.a.io/gpu=2, used: requests.a.io/gpu=3,")]
    [InlineData("resourceclaims", 2, true, "^$")]
    [InlineData("resourceclaims", 3, true, "requested: requests.a.io/gpu=1, used: requests.a.io/gpu=3,")]
    public async Task Pods_and_claims_share_the_quota_of_an_extended_resource(string resource, int count, bool isOfPod, string expected)
    {
        var objects = new InMemoryObjects()
            .With("", "resourcequotas", """{"metadata":{"name":"q","namespace":"default"},"spec":{"hard":{"requests.a.io/gpu":"3"}}}""")
            .With("resource.k8s.io", "deviceclasses", """{"metadata":{"name":"gpu"},"spec":{"extendedResourceName":"a.io/gpu"}}""")
            .With("resource.k8s.io", "resourceclaims", Claim(1, isOfPod: false))
            .With("", "pods", Pod(2));
        var write = resource == "pods" ? Requests.Write(objects, resource, Pod(count))
            : Requests.Write(objects, resource, Claim(count, isOfPod), "resource.k8s.io");

        var refusal = await Record.ExceptionAsync(() => new ResourceQuotaPlugin(objects).ValidateAsync(write, default).AsTask());

        Assert.Matches(expected, refusal?.Message ?? "");
    }

    [Fact]
    public async Task The_implicit_resource_of_a_class_needs_no_limit() => Assert.Equal("", await Strategies.CreateErrorsAsync(
        Strategies.Context(Strategies.Named("v1/pods")), Requests.Json(Pod(1, "deviceclass.resource.kubernetes.io/gpu"))));

    private static string Pod(int count, string resource = "a.io/gpu") => $$"""
        {"metadata":{"name":"p","namespace":"default","uid":"u"},
         "spec":{"containers":[{"name":"c","image":"i","resources":{"requests":{"{{resource}}":"{{count}}"} } }]} }
        """;

    private static string Claim(int count, bool isOfPod) => $$"""
        {"metadata":{"name":"c","namespace":"default","ownerReferences":[{"kind":"Pod","name":"p","uid":"u","controller":true}],
                     "annotations":{"resource.kubernetes.io/extended-resource-claim":"{{(isOfPod ? "true" : "false")}}"} },
         "spec":{"devices":{"requests":[{"exactly":{"deviceClassName":"gpu","count":{{count}} } }]} } }
        """;
}
