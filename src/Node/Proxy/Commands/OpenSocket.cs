using System.Net.Sockets;

namespace MiniKube.Node.Proxy.Commands;

/// <summary>Opens a socket in the network namespace in which <see cref="ICommandRunner"/> runs programs.</summary>
public delegate Socket OpenSocket(AddressFamily family, SocketType type, ProtocolType protocol);
