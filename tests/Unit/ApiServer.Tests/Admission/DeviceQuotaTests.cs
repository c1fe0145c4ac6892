using MiniKube.ApiServer.Tests.Fakes;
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
}
