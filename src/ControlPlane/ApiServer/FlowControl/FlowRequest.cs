using MiniKube.ControlPlane.ApiServer.Identity;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>What flow schemas see of a request: either a resource or a path.</summary>
/// <param name="Resource">With its subresource: <c>pods/status</c>. Empty for a path.</param>
public readonly record struct FlowRequest(UserInfo User, string Verb, string Group, string Resource, string Namespace, string Path);
