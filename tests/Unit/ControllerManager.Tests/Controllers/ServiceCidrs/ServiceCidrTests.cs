using MiniKube.ControlPlane.ControllerManager.Controllers.ServiceCidrs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.ControllerManager.Tests.Controllers.ServiceCidrs;

public sealed class ServiceCidrTests
{
    private static ServiceCIDR Range(string name, string cidr) =>
        new() { Metadata = new ObjectMeta { Name = name }, Spec = new ServiceCIDRSpec { Cidrs = [cidr] } };

    [Theory]
    [InlineData("10.97.0.1", true)]
    [InlineData("10.96.0.1", false)]
    [InlineData("10.97.8.1", false)]
    public void ARangeIsInUseWhileItAloneHasAnAddress(string address, bool inUse)
    {
        var range = Range("new", "10.97.0.0/16");
        Assert.Equal(inUse, ServiceCidrController.IsInUse(range, [range, Range("other", "10.97.8.0/24")], [address]));
    }
}
