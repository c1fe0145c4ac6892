using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.ControllerManager.Tests.Controllers.EndpointSlices;

public sealed class ServiceSelectionTests
{
    private readonly Dictionary<string, string> _web = new() { ["app"] = "web" };
    private readonly Dictionary<string, string> _canary = new() { ["app"] = "web", ["track"] = "canary" };

    [Fact]
    public void APodBelongsToTheServicesOfItsNamespaceWhoseWholeSelectorMatches()
    {
        var services = new ObjectCache<Service>();
        services.AddIndex(ServiceSelection.BySelector, ServiceSelection.IndexKeys);
        services.Set(NewService("web", _web));
        services.Set(NewService("canary", _canary));
        services.Set(NewService("manual", []));
        services.Set(NewService("foreign", _web, "other"));

        Assert.Equal(["web"], ServiceSelection.ServicesOf(NewPod("a", _web), services).Select(s => s.Name));
        Assert.Equal(["web", "canary"], ServiceSelection.ServicesOf(NewPod("a", _canary), services).Select(s => s.Name));
    }

    [Fact]
    public void PodsThatShareTheirLabelsAreSelectedInAnyOrder()
    {
        var pods = new ObjectCache<Pod>();
        Pod[] all = [NewPod("a", _canary), NewPod("b", _canary), NewPod("c", _web), NewPod("d", _canary), NewPod("e", null)];
        foreach (var pod in all) pods.Set(pod);

        Assert.Equal(["a", "b", "d"], ServiceSelection.PodsOf(NewService("canary", _canary), pods).Select(p => p.Name));
    }

    private static Pod NewPod(string name, Dictionary<string, string>? labels) =>
        new() { Metadata = new() { Namespace = "shop", Name = name, Labels = labels } };

    private static Service NewService(string name, Dictionary<string, string> selector, string ns = "shop") =>
        new() { Metadata = new() { Namespace = ns, Name = name }, Spec = new() { Selector = selector } };
}
