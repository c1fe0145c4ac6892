using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Machinery.Api.Types.Core;

[Doc("A check the kubelet makes on a container.")]
[ApiType("io.k8s.api.core.v1.Probe")]
public sealed partial record Probe : ApiRecord
{
    [Doc("Run a command in the container; exit code 0 is success.")]
    [JsonPropertyName("exec"), Field(1, Inside = 1)]
    public ExecAction? Exec { get; init; }

    [Doc("Call the gRPC health service.")]
    [JsonPropertyName("grpc"), Field(4, Inside = 1)]
    public GRPCAction? Grpc { get; init; }

    [Doc("Make an HTTP request; status 200 to 399 is success.")]
    [JsonPropertyName("httpGet"), Field(2, Inside = 1)]
    public HTTPGetAction? HttpGet { get; init; }

    [Doc("Open a TCP connection.")]
    [JsonPropertyName("tcpSocket"), Field(3, Inside = 1)]
    public TCPSocketAction? TcpSocket { get; init; }

    [Doc("Seconds after container start before the first check.")]
    [JsonPropertyName("initialDelaySeconds"), Field(2, Zero = Zero.Omitted)]
    public int? InitialDelaySeconds { get; init; }

    [Doc("Seconds after which a check has failed.")]
    [Default("1")]
    [JsonPropertyName("timeoutSeconds"), Field(3, Zero = Zero.Omitted)]
    public int? TimeoutSeconds { get; init; }

    [Doc("Seconds between checks.")]
    [Default("10")]
    [JsonPropertyName("periodSeconds"), Field(4, Zero = Zero.Omitted)]
    public int? PeriodSeconds { get; init; }

    [Doc("Successes in a row that count as success after a failure.")]
    [Default("1")]
    [JsonPropertyName("successThreshold"), Field(5, Zero = Zero.Omitted)]
    public int? SuccessThreshold { get; init; }

    [Doc("Failures in a row that count as failure after a success.")]
    [Default("3")]
    [JsonPropertyName("failureThreshold"), Field(6, Zero = Zero.Omitted)]
    public int? FailureThreshold { get; init; }

    [Doc("Grace period of the stop that a failed probe causes.")]
    [JsonPropertyName("terminationGracePeriodSeconds"), Field(7)]
    public long? TerminationGracePeriodSeconds { get; init; }
}

[Doc("What the kubelet does right after it starts a container and before it stops it.")]
[ApiType("io.k8s.api.core.v1.Lifecycle")]
public sealed partial record Lifecycle : ApiRecord
{
    [Doc("Run right after the container was created.")]
    [JsonPropertyName("postStart"), Field(1)]
    public LifecycleHandler? PostStart { get; init; }

    [Doc("Run before the container is told to stop.")]
    [JsonPropertyName("preStop"), Field(2)]
    public LifecycleHandler? PreStop { get; init; }

    [Doc("The signal that stops the container, such as SIGINT, in place of the image's signal or SIGTERM. Needs spec.os.name. Alpha.")]
    [JsonPropertyName("stopSignal"), Field(3, Zero = Zero.Kept)]
    public string? StopSignal { get; init; }
}

[Doc("The action of a postStart or preStop hook. Set exactly one of the members.")]
[ApiType("io.k8s.api.core.v1.LifecycleHandler")]
public sealed partial record LifecycleHandler : ApiRecord
{
    [Doc("Runs a command in the container; an exit code other than 0 is a failure.")]
    [JsonPropertyName("exec"), Field(1)]
    public ExecAction? Exec { get; init; }

    [Doc("Sends an HTTP GET request, by default to the pod.")]
    [JsonPropertyName("httpGet"), Field(2)]
    public HTTPGetAction? HttpGet { get; init; }

    [Doc("Accepted for compatibility only: a hook of this type always fails.")]
    [JsonPropertyName("tcpSocket"), Field(3)]
    public TCPSocketAction? TcpSocket { get; init; }

    [Doc("Waits for some seconds, for example so that traffic drains before the container stops.")]
    [JsonPropertyName("sleep"), Field(4)]
    public SleepAction? Sleep { get; init; }
}

[Doc("A command that a probe or hook runs inside the container.")]
[ApiType("io.k8s.api.core.v1.ExecAction")]
public sealed partial record ExecAction : ApiRecord
{
    [Doc("The program and its arguments. No shell is involved, so use sh -c for pipes and variables.")]
    [JsonPropertyName("command"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Command { get; init; }
}

[Doc("An HTTP GET request that the kubelet sends for a probe or hook.")]
[ApiType("io.k8s.api.core.v1.HTTPGetAction")]
public sealed partial record HTTPGetAction : ApiRecord
{
    [Doc("The URL path to request, such as /healthz; / by default.")]
    [Default("\"/\"")]
    [JsonPropertyName("path"), Field(1)]
    public string? Path { get; init; }

    [Doc("The port to connect to: a number, or the name of one of the container's ports.")]
    [JsonPropertyName("port"), Field(2, Required = true)]
    public IntOrString Port { get; init; }

    [Doc("Host to connect to; the pod's address if unset.")]
    [JsonPropertyName("host"), Field(3)]
    public string? Host { get; init; }

    [Doc("HTTP (the default) or HTTPS. The kubelet does not verify the certificate.")]
    [Default("\"HTTP\""), Enum("HTTP", "HTTPS")]
    [JsonPropertyName("scheme"), Field(4)]
    public string? Scheme { get; init; }

    [Doc("Headers added to the request.")]
    [JsonPropertyName("httpHeaders"), Field(5, List = "atomic")]
    public IReadOnlyList<HTTPHeader>? HttpHeaders { get; init; }

    [Doc("Belongs to the feature gate H2CContainerProbe, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("protocol"), Field(6, Zero = Zero.Kept)]
    public string? Protocol { get; init; }
}

[Doc("A header that the kubelet adds to the request of a probe or hook.")]
[ApiType("io.k8s.api.core.v1.HTTPHeader")]
public sealed partial record HTTPHeader : ApiRecord
{
    [Doc("The part before the colon, such as Accept; its case does not matter.")]
    [JsonPropertyName("name"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Name { get => field ?? ""; init; }

    [Doc("The part after the colon, such as application/json.")]
    [JsonPropertyName("value"), Field(2, Required = true)]
    public string Value { get => field ?? ""; init; }
}

[Doc("A check that succeeds if a TCP connection to a port can be opened.")]
[ApiType("io.k8s.api.core.v1.TCPSocketAction")]
public sealed partial record TCPSocketAction : ApiRecord
{
    [Doc("The port to connect to: a number, or the name of one of the container's ports.")]
    [JsonPropertyName("port"), Field(1, Required = true)]
    public IntOrString Port { get; init; }

    [Doc("Host to connect to; the pod's address if unset.")]
    [JsonPropertyName("host"), Field(2)]
    public string? Host { get; init; }
}

[Doc("A call of the standard gRPC health service, which succeeds if the answer is SERVING.")]
[ApiType("io.k8s.api.core.v1.GRPCAction")]
public sealed partial record GRPCAction : ApiRecord
{
    [Doc("The number of the port on which the gRPC server listens; names are not allowed.")]
    [JsonPropertyName("port"), Field(1, Required = true)]
    public int Port { get; init; }

    [Doc("Service name put into the health request.")]
    [Default("\"\"")]
    [JsonPropertyName("service"), Field(2, Zero = Zero.Kept)]
    public string? Service { get; init; }

    [Doc("Belongs to the feature gate GRPCContainerProbeTLS, which MiniKube lacks. A write drops it.")]
    [JsonPropertyName("mode"), Field(3, Zero = Zero.Kept)]
    public string? Mode { get; init; }
}

[Doc("A hook that only waits, and needs no program in the image.")]
[ApiType("io.k8s.api.core.v1.SleepAction")]
public sealed partial record SleepAction : ApiRecord
{
    [Doc("How long the hook waits, in seconds; at most the pod's terminationGracePeriodSeconds.")]
    [JsonPropertyName("seconds"), Field(1, Required = true)]
    public long Seconds { get; init; }
}
