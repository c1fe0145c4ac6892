namespace MiniKube.Node.Kubelet.Model;

/// <summary>What an image says about the user it runs as; the container's own settings override it.</summary>
public sealed record ImageUser(long? Uid, string Username);
