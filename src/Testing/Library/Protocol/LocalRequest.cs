using System.IO.Enumeration;

namespace MiniKube.Testing.Protocol;

/// <summary>The body of <c>POST /testing/local</c>. The host chooses whatever is null.</summary>
/// <param name="Workload"><c>KIND/NAME</c> or <c>NAME</c>.</param>
/// <param name="Program">The path of the program, whose name helps to choose.</param>
/// <param name="Socket">The unix socket through which the program is reached; null if it listens on this machine's loopback.</param>
internal sealed record LocalRequest(string? Workload = null, string? Namespace = null, string? Container = null, string? Program = null,
    string? Socket = null, IReadOnlyList<AnswerRule>? Answers = null);

/// <summary>A program of the user's that answers calls to Services or pods.</summary>
/// <param name="Kind"><c>service</c>, <c>pod</c>, or empty for both.</param>
/// <param name="Name">In this and in the namespace, <c>*</c> stands for any text.</param>
/// <param name="LocalPort">Where the program listens on this machine's loopback.</param>
internal sealed record AnswerRule(string Kind, string Name, string Namespace, int Port, int LocalPort = 0)
{
    public const string OfService = "service", OfPod = "pod";

    public bool Names(string kind, string ns, string name) => (Kind.Length == 0 || Kind == kind)
        && FileSystemName.MatchesSimpleExpression(Name, name) && FileSystemName.MatchesSimpleExpression(Namespace, ns);
}

/// <summary>One line of the response to <c>POST /testing/local</c>. It has one of the members.</summary>
internal sealed record SessionLine(string? Id = null, string? Notice = null, PodContainer? Container = null);

/// <summary>The body of <c>PUT /testing/local/ID</c>.</summary>
internal sealed record ReadinessRequest(bool Ready);

/// <summary>The body of <c>POST /testing/local-calls/ID</c>: a full DNS name, or an address and a port.</summary>
internal sealed record CallRequest(string? Name = null, string? Address = null, int Port = 0);

/// <summary>Where a call of a local program leads. All members are null if the name or address is not the cluster's.</summary>
/// <param name="Addresses">The result of a lookup.</param>
/// <param name="Port">Takes the connection, on this machine's loopback or behind <paramref name="Socket"/>.</param>
/// <param name="Socket">See <see cref="LocalRequest.Socket"/>.</param>
/// <param name="Called">The Service or pod as <c>--answer</c> names it, without a port. Null for the API server and local programs.</param>
internal sealed record CallResult(IReadOnlyList<string>? Addresses = null, int? Port = null, string? Socket = null, string? Called = null);
