using System.Diagnostics;
using Databases;

Trace.Listeners.Add(new ConsoleTraceListener(useErrorStream: true));

// Without KUBECONFIG, this uses ~/.kube/config, or the service account of its pod.
var kubeconfig = Environment.GetEnvironmentVariable("KUBECONFIG");
var @operator = args is ["--fixed"] ? new FixedDatabaseOperator(kubeconfig) : new DatabaseOperator(kubeconfig);
await @operator.RunAsync(CancellationToken.None);
