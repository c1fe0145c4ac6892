using System.Diagnostics;

namespace MiniKube.Testing.Inputs;

/// <summary>What a <see cref="TestOperator"/> runs: a program in a workload's place, a command, or code in this process. Both delegates
/// get the path of a kubeconfig.</summary>
internal union OperatorCode(LocalProgram, Func<string, ProcessStartInfo>, Func<string, CancellationToken, Task>);
