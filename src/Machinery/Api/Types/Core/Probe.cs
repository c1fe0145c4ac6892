using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Schema;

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

[ApiType("io.k8s.api.core.v1.Lifecycle")]
public sealed partial record Lifecycle : ApiRecord
{
    [Doc("Run right after the container was created.")]
    [JsonPropertyName("postStart"), Field(1)]
    public LifecycleHandler? PostStart { get; init; }

    [Doc("Run before the container is told to stop.")]
    [JsonPropertyName("preStop"), Field(2)]
    public LifecycleHandler? PreStop { get; init; }

    [JsonPropertyName("stopSignal"), Field(3, Zero = Zero.Kept)]
    public string? StopSignal { get; init; }
}

[ApiType("io.k8s.api.core.v1.LifecycleHandler")]
public sealed partial record LifecycleHandler : ApiRecord
{
    [JsonPropertyName("exec"), Field(1)]
    public ExecAction? Exec { get; init; }

    [JsonPropertyName("httpGet"), Field(2)]
    public HTTPGetAction? HttpGet { get; init; }

    [JsonPropertyName("tcpSocket"), Field(3)]
    public TCPSocketAction? TcpSocket { get; init; }

    [JsonPropertyName("sleep"), Field(4)]
    public SleepAction? Sleep { get; init; }
}

[ApiType("io.k8s.api.core.v1.ExecAction")]
public sealed partial record ExecAction : ApiRecord
{
    [Doc("The command and its arguments.")]
    [JsonPropertyName("command"), Field(1, List = "atomic")]
    public IReadOnlyList<string>? Command { get; init; }
}

[ApiType("io.k8s.api.core.v1.HTTPGetAction")]
public sealed partial record HTTPGetAction : ApiRecord
{
    [Doc("Path of the request.")]
    [Default("\"/\"")]
    [JsonPropertyName("path"), Field(1)]
    public string? Path { get; init; }

    [Doc("Port number or name.")]
    [JsonPropertyName("port"), Field(2, Required = true)]
    public IntOrString Port { get; init; }

    [Doc("Host to connect to; the pod's address if unset.")]
    [JsonPropertyName("host"), Field(3)]
    public string? Host { get; init; }

    [Doc("Scheme of the request.")]
    [Default("\"HTTP\""), Enum("HTTP", "HTTPS")]
    [JsonPropertyName("scheme"), Field(4)]
    public string? Scheme { get; init; }

    [Doc("Headers added to the request.")]
    [JsonPropertyName("httpHeaders"), Field(5, List = "atomic")]
    public IReadOnlyList<HTTPHeader>? HttpHeaders { get; init; }
}

[ApiType("io.k8s.api.core.v1.HTTPHeader")]
public sealed partial record HTTPHeader : ApiRecord
{
    [JsonPropertyName("name"), Field(1, Required = true, Zero = Zero.Implied)]
    public string Name { get => field ?? ""; init; }

    [JsonPropertyName("value"), Field(2, Required = true)]
    public string Value { get => field ?? ""; init; }
}

[ApiType("io.k8s.api.core.v1.TCPSocketAction")]
public sealed partial record TCPSocketAction : ApiRecord
{
    [Doc("Port number or name.")]
    [JsonPropertyName("port"), Field(1, Required = true)]
    public IntOrString Port { get; init; }

    [Doc("Host to connect to; the pod's address if unset.")]
    [JsonPropertyName("host"), Field(2)]
    public string? Host { get; init; }
}

[ApiType("io.k8s.api.core.v1.GRPCAction")]
public sealed partial record GRPCAction : ApiRecord
{
    [Doc("Port number.")]
    [JsonPropertyName("port"), Field(1, Required = true)]
    public int Port { get; init; }

    [Doc("Service name put into the health request.")]
    [Default("\"\"")]
    [JsonPropertyName("service"), Field(2, Zero = Zero.Kept)]
    public string? Service { get; init; }
}

[ApiType("io.k8s.api.core.v1.SleepAction")]
public sealed partial record SleepAction : ApiRecord
{
    [Doc("Seconds to wait.")]
    [JsonPropertyName("seconds"), Field(1, Required = true)]
    public long Seconds { get; init; }
}
