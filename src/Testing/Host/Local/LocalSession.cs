using System.Net;
using System.Net.Sockets;
using MiniKube.ControlPlane.ControllerManager.Controllers.EndpointSlices;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Local;

/// <summary>The place of one local program, and the way to it.</summary>
/// <param name="socketPath">See <see cref="LocalRequest.Socket"/>.</param>
/// <param name="ended">Closes all connections to the program, which the API server may keep in its pools.</param>
internal sealed class LocalSession(Workload workload, string container, string? socketPath, CancellationToken ended)
{
    public string Id { get; } = Guid.NewGuid().ToString("N");

    public string ContainerName => container;

    public string? SocketPath => socketPath;

    public Answers Answers { get; init; } = new([]);

    public Workload Workload { get; set; } = workload;

    /// <summary>The workload's current template, with the identity of one of its pods.</summary>
    public Pod Pod { get; set; } = workload.Template;

    /// <summary>The port of the program to which a port of a Service leads, or null.</summary>
    public int? TargetOf(Service service, int port) =>
        service.Namespace == Pod.Namespace && ServicePods.IsManaged(service) && Selector.Matches(service.Spec!.Selector!, Pod.Labels)
            ? ServicePods.TargetPorts(Pod, service).Where(target => target.Port.Port == port && target.Port.Protocol is null or "TCP")
                .Select(target => (int?)target.Number).FirstOrDefault()
            : null;

    /// <summary>The name of the container that declares a port, or null.</summary>
    public string? OwnerOf(int port) =>
        Workload.Containers.FirstOrDefault(c => c.Ports?.Any(p => p.ContainerPortValue == port) == true)?.Name;

    /// <exception cref="StatusException">503: the program does not listen.</exception>
    public async Task<Stream> ConnectAsync(int port, CancellationToken cancellationToken) =>
        await TryConnectAsync(socketPath, port, cancellationToken) ?? throw ApiErrors.ServiceUnavailable(
            $"connection refused: the local program for {Workload} does not listen on port {port}"
            + (OwnerOf(port) is { } owner && owner != container ? $", which belongs to the container \"{owner}\"" : ""));

    /// <exception cref="StatusException">503: the program does not listen.</exception>
    public async Task<Stream> ConnectToAnswerAsync(int localPort, CancellationToken cancellationToken) =>
        await TryConnectAsync(path: null, localPort, cancellationToken)
        ?? throw ApiErrors.ServiceUnavailable("connection refused: the program that answers for this port does not listen");

    private async Task<Stream?> TryConnectAsync(string? path, int port, CancellationToken cancellationToken)
    {
        var socket = path is null
            ? new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true }
            : new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        Connection? connection = null;
        try
        {
            EndPoint address = path is null ? new IPEndPoint(IPAddress.Loopback, port) : new UnixDomainSocketEndPoint(path);
            await socket.ConnectAsync(address, cancellationToken);
            if (path is null || await AskForPortAsync(socket, port, cancellationToken)) connection = new Connection(socket, ended);
            return connection;
        }
        catch (SocketException)
        {
            return null;
        }
        finally
        {
            if (connection is null) socket.Dispose();
        }
    }

    /// <summary>Sends the port as two bytes in network order. The answer is 1 if the program has accepted the connection.</summary>
    private static async Task<bool> AskForPortAsync(Socket socket, int port, CancellationToken cancellationToken)
    {
        byte[] bytes = [(byte)(port >> 8), (byte)port];
        await socket.SendAsync(bytes, cancellationToken);
        return await socket.ReceiveAsync(bytes.AsMemory(0, 1), cancellationToken) == 1 && bytes[0] == 1;
    }

    private sealed class Connection(Socket socket, CancellationToken ended) : NetworkStream(socket, ownsSocket: true)
    {
        private readonly CancellationTokenRegistration _closing = ended.Register(ShutDown, socket);

        protected override void Dispose(bool disposing)
        {
            if (disposing) _closing.Dispose();
            base.Dispose(disposing);
        }

        /// <summary>Readers see the end of the stream, as if the program had closed it.</summary>
        private static void ShutDown(object? state)
        {
            try
            {
                ((Socket)state!).Shutdown(SocketShutdown.Both);
            }
            catch (SocketException)
            {
                // The program has closed it first.
            }
        }
    }
}
