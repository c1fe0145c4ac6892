using System.Diagnostics;
using System.Text.Json.Nodes;
using Dra.V1;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using PluginRegistration.V1;

namespace MiniKube.DeviceDriver;

/// <summary>A DRA driver that writes one CDI file for each prepared claim.</summary>
internal sealed class CardDriver(string hostDevice) : DRAPlugin.DRAPluginBase
{
    public const string SocketFile = $"/var/lib/kubelet/plugins_registry/{Name}-reg.sock";
    private const string Name = "card.example.com";
    private const string CdiFolder = "/var/run/cdi";

    public Task RunAsync()
    {
        Directory.CreateDirectory(CdiFolder);
        var server = SocketServer.Create(SocketFile, this);
        server.MapGrpcService<CardRegistration>();
        return server.RunAsync();
    }

    public override async Task<NodePrepareResourcesResponse> NodePrepareResources(
        NodePrepareResourcesRequest request, ServerCallContext context)
    {
        var response = new NodePrepareResourcesResponse();
        foreach (var claim in request.Claims)
        {
            var devices = await ReadAllocationAsync(claim, context.CancellationToken);
            var entries = devices.Select(device => $$$"""
                {"name": "{{{claim.Uid}}}-{{{device.DeviceName}}}",
                 "containerEdits": {"deviceNodes": [{"path": "/dev/{{{device.DeviceName}}}", "hostPath": "{{{hostDevice}}}"}]}}
                """);
            var spec = $$"""{"cdiVersion": "0.5.0", "kind": "{{Name}}/card", "devices": [{{string.Join(',', entries)}}]}""";
            await File.WriteAllTextAsync(CdiFile(claim), spec, context.CancellationToken);
            response.Claims[claim.Uid] = new NodePrepareResourceResponse { Devices = { devices } };
        }

        return response;
    }

    public override Task<NodeUnprepareResourcesResponse> NodeUnprepareResources(
        NodeUnprepareResourcesRequest request, ServerCallContext context)
    {
        var response = new NodeUnprepareResourcesResponse();
        foreach (var claim in request.Claims)
        {
            File.Delete(CdiFile(claim));
            response.Claims[claim.Uid] = new NodeUnprepareResourceResponse();
        }

        return Task.FromResult(response);
    }

    private static string CdiFile(Claim claim) => $"{CdiFolder}/{claim.Uid}.json";

    private static async Task<Device[]> ReadAllocationAsync(Claim claim, CancellationToken cancellationToken)
    {
        var path = $"/apis/resource.k8s.io/v1/namespaces/{claim.Namespace}/resourceclaims/{claim.Name}";
        using var kubectl = Process.Start(new ProcessStartInfo("kubectl", ["get", "--raw", path]) { RedirectStandardOutput = true })!;
        var stored = JsonNode.Parse(await kubectl.StandardOutput.ReadToEndAsync(cancellationToken))!;
        return [.. stored["status"]!["allocation"]!["devices"]!["results"]!.AsArray().Select(result => new Device
        {
            RequestNames = { (string)result!["request"]! },
            PoolName = (string)result["pool"]!,
            DeviceName = (string)result["device"]!,
            CdiDeviceIds = { $"{Name}/card={claim.Uid}-{result["device"]}" },
        })];
    }

    internal sealed class CardRegistration : Registration.RegistrationBase
    {
        public override Task<PluginInfo> GetInfo(InfoRequest request, ServerCallContext context) => Task.FromResult(
            new PluginInfo { Type = "DRAPlugin", Name = Name, Endpoint = SocketFile, SupportedVersions = { "v1.DRAPlugin" } });

        public override Task<RegistrationStatusResponse> NotifyRegistrationStatus(RegistrationStatus request, ServerCallContext context) =>
            Task.FromResult(new RegistrationStatusResponse());
    }
}
