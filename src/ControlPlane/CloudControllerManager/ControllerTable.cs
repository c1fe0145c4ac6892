using MiniKube.ControlPlane.CloudControllerManager.Controllers.LoadBalancers;
using MiniKube.ControlPlane.CloudControllerManager.Controllers.Nodes;
using MiniKube.ControlPlane.CloudControllerManager.Controllers.Routes;
using MiniKube.ControlPlane.CloudControllerManager.Providers;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Controllers;

namespace MiniKube.ControlPlane.CloudControllerManager;

/// <summary>The controllers of the cloud controller manager. One whose part of the cloud the provider does not have is not
/// started.</summary>
public static class ControllerTable
{
    private const string LoadBalancers = "service-lb-controller";
    private const string Nodes = "cloud-node-controller";
    private const string NodeLifecycle = "cloud-node-lifecycle-controller";
    private const string Routes = "node-route-controller";

    public static IReadOnlyList<string> Names { get; } = [LoadBalancers, Nodes, NodeLifecycle, Routes];

    public static IReadOnlyList<ControllerEntry> For(CloudControllerManagerOptions options, ICloudProvider cloud) =>
    [
        new(LoadBalancers, c => cloud.LoadBalancers(c) is { } balancers
            ? new ServiceController(c, balancers, options.ConcurrentServiceSyncs)
            : cloud.HasLoadBalancersOnNodes ? new NodeAddressController(c) : null),
        new(Nodes, c => cloud.Instances is { } instances
            ? new CloudNodeController(c, instances, options.NodeStatusUpdateFrequency)
            : null),
        new(NodeLifecycle, c => cloud.Instances is { } instances
            ? new CloudNodeLifecycleController(c, instances, options.NodeMonitorPeriod)
            : null),
        new(Routes, c => cloud.Routes is { } routes && options.ConfigureCloudRoutes && options.ClusterCidr.Length > 0
            ? new RouteController(c, routes, IpFamily.ParseNetworks(options.ClusterCidr), options.RouteReconciliationPeriod)
            : null),
    ];
}
