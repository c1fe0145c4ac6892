using System.Diagnostics;

namespace MiniKube.Node.Proxy.Commands;

/// <summary>Starts a program in the network namespace in which <see cref="ICommandRunner"/> runs programs. Its input and both of its
/// outputs are redirected.</summary>
/// <exception cref="CommandException">The program is not installed.</exception>
internal delegate Process StartProgram(string program, IReadOnlyList<string> arguments);
