namespace MiniKube.Machinery.Api.Rules.ContainerInputs;

/// <summary>A container cannot be made because of its configuration; the message is for the pod's status.</summary>
public sealed class ContainerConfigException(string message) : Exception(message);
