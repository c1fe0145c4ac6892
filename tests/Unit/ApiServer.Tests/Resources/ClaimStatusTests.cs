using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Resources.Devices;

namespace MiniKube.ApiServer.Tests.Resources;

public sealed class ClaimStatusTests
{
    private const string Gpu = """ "driver":"example.com","pool":"p","device":"gpu-0" """;
    private const string Allocation = $$""" "allocation":{"devices":{"results":[{"request":"r",{{Gpu}}}]} } """;
    private const string Reserved = """ "reservedFor":[{"resource":"pods","name":"p","uid":"1"}] """;
    private const string Report = $$""" "devices":[{ {{Gpu}} }] """;

    [Theory]
    [InlineData("", $"{Allocation},{Reserved},{Report}", "")]
    [InlineData($"{Allocation},{Report}", Report, "")]
    [InlineData("", Report, "status.devices[0]: Invalid value: \"example.com/p/gpu-0\": must be an allocated device in the claim")]
    [InlineData("", Reserved, "status.reservedFor: Forbidden: may not be specified when `allocated` is not set")]
    [InlineData(Allocation, """ "allocation":{} """, "status.allocation: Invalid value: {\"devices\":{}}: field is immutable")]
    [InlineData(Allocation, $$"""{{Allocation}},"reservedFor":[{"resource":"pods","name":"p"}]""",
        "status.reservedFor[0].uid: Required value")]
    [InlineData("", $$""" "allocation":{"devices":{"results":[{"request":"r","adminAccess":true,{{Gpu}}}]} } """,
        "status.allocation.devices.results[0].adminAccess: Forbidden: admin access to devices requires the "
        + "`resource.kubernetes.io/admin-access: true` label on the containing namespace")]
    public async Task A_status_has_to_fit_the_allocation(string before, string after, string expected) => Assert.Equal(expected,
        await Strategies.UpdateErrorsAsync(Strategies.Context(ResourceClaimResource.Descriptor, "status"), Claim(after), Claim(before)));

    [Fact]
    public async Task A_namespace_can_allow_admin_access()
    {
        var objects = new InMemoryObjects()
            .With("", "namespaces", """{"metadata":{"name":"default","labels":{"resource.kubernetes.io/admin-access":"true"}}}""");
        var claim = Claim("").Edit();
        claim["spec"]!["devices"]!["requests"]![0]!["exactly"]!["adminAccess"] = true;
        Assert.Equal("", await Strategies.CreateErrorsAsync(Strategies.Context(ResourceClaimResource.Descriptor, "", objects), claim));

        var granted = Claim($$""" "allocation":{"devices":{"results":[{"request":"r","adminAccess":true,{{Gpu}}}]} } """);
        var ofStatus = Strategies.Context(ResourceClaimResource.Descriptor, "status", objects);
        Assert.Equal("", await Strategies.UpdateErrorsAsync(ofStatus, granted, Claim("")));
    }

    private static ApiObject Claim(string status) => new(Requests.Json($$"""
        {"metadata":{"name":"c","namespace":"default","resourceVersion":"1"},
         "spec":{"devices":{"requests":[{"name":"r","exactly":{"deviceClassName":"gpu"} }]} },"status":{ {{status}} } }
        """));
}
