using Microsoft.Extensions.DependencyInjection;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ApiServer.Tests.Composition;

public sealed class AdmissionServicesTests
{
    [Theory]
    [InlineData("Nope", "Priority", "enable-admission-plugins plugin \"Nope\" is unknown")]
    [InlineData("Priority", "Nope", "disable-admission-plugins plugin \"Nope\" is unknown")]
    public void A_wrong_list_of_plugins_is_refused_by_its_flag(string enabled, string disabled, string message) => Assert.Equal(message,
        Assert.Throws<ConfigurationException>(
            () => new ServiceCollection().AddAdmission(new AdmissionOptions { Enabled = [enabled], Disabled = [disabled] })).Message);
}
