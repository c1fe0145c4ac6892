using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Composition;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControllerManager.Tests.Controllers;

public sealed class ControllerSelectionTests
{
    [Theory]
    [InlineData("*", true, true)]
    [InlineData("*,-job-controller", true, false)]
    [InlineData("job-controller", false, true)]
    public void ListSwitchesControllersOnAndOff(string list, bool deployments, bool jobs)
    {
        var options = new ControllerManagerOptions { Process = new ControllerFlags { Controllers = list.Split(',') } };
        Assert.Null(options.Validate());
        Assert.Equal((deployments, jobs),
            (options.Process.IsEnabled("deployment-controller"), options.Process.IsEnabled("job-controller")));
    }

    [Fact]
    public void UnknownControllersAreRefusedByName()
    {
        var problem = new ControllerManagerOptions { Process = new ControllerFlags { Controllers = ["*", "-frobnicator"] } }.Validate();
        Assert.StartsWith("\"frobnicator\" is not in the list of known controllers", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void EveryControllerHasANameOfItsOwn()
    {
        var controllers = ControllerTable.For(new ControllerManagerOptions());
        Assert.Equal(controllers.Count, controllers.Select(c => c.Name).Distinct(StringComparer.Ordinal).Count());
    }

    [Fact]
    public async Task ControllersAreRefusedWhatTheirRolesDoNotAllow()
    {
        var api = new InMemoryApi();
        await using var client = InMemoryApi.Client("node-maker", new ControllerRights(api));
        var refusal = await Assert.ThrowsAsync<StatusException>(
            () => client.Resource<Node>().CreateAsync(new Node { Metadata = new ObjectMeta { Name = "a" } }, CancellationToken.None));
        Assert.True(refusal.IsForbidden);
        Assert.StartsWith("node-maker may not create nodes", api.Problem, StringComparison.Ordinal);
    }
}
